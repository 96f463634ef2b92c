package dev.skein.replication.jraft.storage;

import org.jspecify.annotations.Nullable;

/**
 * Spares a restart from reading entries that the store has applied already. JRaft replays everything after the last
 * snapshot, and the state machine ignores what it has. While the apply thread advances JRaft's iterator, the log
 * storage gives that thread such entries without their payload. Every other reader gets them whole.
 */
public final class AppliedEntries {

    private volatile @Nullable Thread applier;

    /** Used by the applier only. */
    private long appliedIndex;

    /** Runs a step of the iterator of a machine that has applied everything up to an index. */
    public void skipping(long upTo, Runnable step) {
        appliedIndex = upTo;
        applier = Thread.currentThread();
        try {
            step.run();
        } finally {
            applier = null;
        }
    }

    /** Whether the calling thread will ignore this entry's payload. */
    boolean isSkipped(long index) {
        return applier == Thread.currentThread() && index <= appliedIndex;
    }
}
