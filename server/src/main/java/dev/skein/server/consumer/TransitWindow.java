package dev.skein.server.consumer;

import dev.skein.core.RecentRate;
import java.time.Duration;

/**
 * How many bytes may be on their way to a worker: what has recently arrived in two to four seconds. It grows by three
 * quarters with each round trip until the link limits it. Reads no clock.
 */
final class TransitWindow {
    /** 1.3 s at 100 kbit/s. */
    static final int BYTES_MIN = 16 << 10;

    private static final Duration DECAY = Duration.ofSeconds(3);

    /** Below 1, because otherwise a window that is confirmed all at once would grow at any rate. */
    private static final double SHARE = 0.75;

    private final RecentRate arrivals;

    TransitWindow(long nowNanos) {
        arrivals = new RecentRate(DECAY, nowNanos);
    }

    void arrived(long bytes, long nowNanos) {
        arrivals.add(bytes, nowNanos);
    }

    long bytes(long nowNanos) {
        return Math.max(BYTES_MIN, (long) (SHARE * arrivals.bytes(nowNanos)));
    }
}
