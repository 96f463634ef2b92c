package dev.skein.replication.catchup;

import java.util.concurrent.TimeUnit;

/** Bytes per second, exponentially weighted over the last few seconds. Guarded by its owner. */
final class RecentRate {

    private static final double DECAY_SECONDS = 5;

    private double bytesPerSecond;
    private long atNanos;

    RecentRate(long nowNanos) {
        this.atNanos = nowNanos;
    }

    void add(long bytes, long nowNanos) {
        bytesPerSecond = decayed(nowNanos) + bytes / DECAY_SECONDS;
        atNanos = nowNanos;
    }

    long bytesPerSecond(long nowNanos) {
        return (long) decayed(nowNanos);
    }

    private double decayed(long nowNanos) {
        return bytesPerSecond * Math.exp((atNanos - nowNanos) / (DECAY_SECONDS * TimeUnit.SECONDS.toNanos(1)));
    }
}
