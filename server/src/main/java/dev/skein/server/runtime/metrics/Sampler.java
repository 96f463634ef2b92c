package dev.skein.server.runtime.metrics;

import java.util.concurrent.TimeUnit;

/**
 * Picks about one event per millisecond, so that a busy node pays little for a histogram and a quiet one records
 * everything. Thread-safe; a race only picks one more.
 */
public final class Sampler {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private volatile long lastInterval = Long.MIN_VALUE;

    public boolean picks(long nowNanos) {
        long interval = Math.floorDiv(nowNanos, INTERVAL_NANOS);
        if (interval == lastInterval) {
            return false;
        }
        lastInterval = interval;
        return true;
    }
}
