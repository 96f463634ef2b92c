package dev.skein.server.consumer;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes may be on their way to a worker: what has recently arrived in two to four seconds. It grows by three
 * quarters with each round trip until the link limits it. Reads no clock.
 */
final class TransitWindow {
    /** 1.3 s at 100 kbit/s. */
    static final int BYTES_MIN = 16 << 10;

    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Below 1, because otherwise a window that is confirmed all at once would grow at any rate. */
    private static final double SHARE = 0.75;

    private double recentBytes;
    private long arrivedNanos;

    TransitWindow(long nowNanos) {
        arrivedNanos = nowNanos;
    }

    void arrived(long bytes, long nowNanos) {
        recentBytes = recentBytes(nowNanos) + bytes;
        arrivedNanos = nowNanos;
    }

    long bytes(long nowNanos) {
        return Math.max(BYTES_MIN, (long) (SHARE * recentBytes(nowNanos)));
    }

    private double recentBytes(long nowNanos) {
        return recentBytes * Math.exp((arrivedNanos - nowNanos) / DECAY_NANOS);
    }
}
