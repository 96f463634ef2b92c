package dev.skein.core;

import java.time.Duration;

/** Bytes over time, exponentially weighted. Reads no clock. Guarded by its owner. */
public final class RecentRate {

    private final double decayNanos;
    private double bytes;
    private long atNanos;

    /** @param decay the age at which a byte counts for 1/e */
    public RecentRate(Duration decay, long nowNanos) {
        this.decayNanos = (double) decay.toNanos();
        this.atNanos = nowNanos;
    }

    public void add(long moreBytes, long nowNanos) {
        bytes = bytes(nowNanos) + (double) moreBytes;
        atNanos = nowNanos;
    }

    /** At a steady rate, what arrives in one decay time. */
    public double bytes(long nowNanos) {
        return bytes * Math.exp((double) (atNanos - nowNanos) / decayNanos);
    }

    public long bytesPerSecond(long nowNanos) {
        return (long) (bytes(nowNanos) * 1e9 / decayNanos);
    }
}
