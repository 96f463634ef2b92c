package dev.skein.replication.host;

import java.util.concurrent.TimeUnit;

/**
 * How long a peer that others reach must be unreachable from this node before leadership moves for its sake. A leader
 * can lose a peer by its own traffic, if their link carries less than the load. The link recovers once leadership has
 * left, and the next leader loses the peer in turn. So the delay starts at zero, and doubles whenever the peer is back
 * soon after it. Owned by the host thread.
 */
final class ReachBackoff {

    private static final long DELAY_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
    private static final long DELAY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /** An outage that ends this soon after the delay was not worth a move. */
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** After a longer silence, the peer is returning from an outage of its own, and others have connected first. */
    private static final long ONSET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long delayNanos;
    private long reachedNanos;
    private long outageEndNanos;
    private boolean missed;

    ReachBackoff(long nowNanos) {
        reachedNanos = nowNanos - ONSET_NANOS;
        outageEndNanos = nowNanos;
    }

    /** This node reaches the peer. */
    void reached(long nowNanos) {
        if (missed) {
            long overdueNanos = nowNanos - reachedNanos - delayNanos;
            if (overdueNanos >= 0 && overdueNanos < BRIEF_NANOS) {
                delayNanos = Math.min(DELAY_NANOS_MAX, Math.max(DELAY_NANOS_MIN, 2 * delayNanos));
            }
            outageEndNanos = nowNanos;
        } else if (nowNanos - outageEndNanos >= Probation.RECOVERED_NANOS) {
            delayNanos = 0;
        }
        missed = false;
        reachedNanos = nowNanos;
    }

    /** Only other nodes reach the peer. */
    void missed(long nowNanos) {
        missed |= nowNanos - reachedNanos < ONSET_NANOS;
    }

    /** Whether the peer was reached too recently for its absence to move leadership. */
    boolean isWaiting(long nowNanos) {
        return nowNanos - reachedNanos < delayNanos;
    }
}
