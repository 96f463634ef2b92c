package dev.skein.replication.jraft.patch;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Whether a replica has applied by now what was committed a while ago. It hasn't while it copies a snapshot, which takes seconds or minutes
 * between regions; a leader's heartbeats come all the time. Thread-safe.
 */
final class CatchUp {

    /** A busy machine applies a second late now and then. */
    static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long PERIOD_NANOS = LATE_NANOS / 4;

    private long committedIndex;
    private long toldNanos;

    /** @param now when this replica begins to listen */
    CatchUp(long now) {
        toldNanos = now;
    }

    /** A leader says what is committed. Looked at once in a while, and not again before that is applied. */
    synchronized void told(long committed, LongSupplier applied, long now) {
        if (now - toldNanos >= PERIOD_NANOS && applied.getAsLong() >= committedIndex) {
            committedIndex = committed;
            toldNanos = now;
        }
    }

    synchronized boolean isLate(long applied, long now) {
        return applied < committedIndex && now - toldNanos > LATE_NANOS;
    }
}
