package dev.skein.replication.host;

import java.util.concurrent.TimeUnit;

/**
 * How long a peer must stay healthy before leadership returns to it. The time doubles whenever the peer fails again
 * soon after it has passed, so a flapping link does not move leaders back and forth. A restart clears the record.
 * Owned by the host thread.
 */
final class Probation {

    static final long NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
    static final long NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /** A peer that stays healthy for this long after passing has recovered, and its next failure is a first one. */
    static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private long processId;
    private long lengthNanos = NANOS_MIN;
    private boolean failedBefore;
    private boolean healthy;
    private long healthySinceNanos;

    void healthy(long process, long nowNanos) {
        if (!healthy) {
            healthy = true;
            healthySinceNanos = nowNanos;
        }
        if (process != processId || nowNanos - healthySinceNanos >= lengthNanos + RECOVERED_NANOS) {
            processId = process;
            lengthNanos = NANOS_MIN;
            failedBefore = false;
        }
    }

    /** Starts the probation again. It gets longer only if the cause is with the peer, and not with this node. */
    void unhealthy(boolean peersFault, long nowNanos) {
        if (peersFault && isPassed(nowNanos)) {
            lengthNanos = failedBefore ? Math.min(NANOS_MAX, 2 * lengthNanos) : lengthNanos;
            failedBefore = true;
        }
        healthy = false;
    }

    boolean isPassed(long nowNanos) {
        return healthy && nowNanos - healthySinceNanos >= lengthNanos;
    }
}
