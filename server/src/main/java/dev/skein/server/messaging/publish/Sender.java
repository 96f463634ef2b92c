package dev.skein.server.messaging.publish;

import java.util.concurrent.TimeUnit;

/** Identifies one {@link Publisher} to the links that forward its sections. Thread-safe. */
final class Sender {
    /** A producer's retry comes within this time, and then waits for the queued copy. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private volatile boolean left;
    private volatile boolean limited;
    private volatile long untilNanos;

    /**
     * It has a new publish. Without a producer, one that leaves near its deadline would time out and be sent again,
     * and those copies would keep the link full. Only the publisher's loop calls it.
     */
    void awaits(long nowNanos, long deadlineNanos, boolean hasProducer) {
        long until = hasProducer ? deadlineNanos + RETRY_NANOS : nowNanos + (deadlineNanos - nowNanos) / 3 * 2;
        if (!limited || until - untilNanos > 0) {
            untilNanos = until;
            limited = true;
        }
    }

    /** Its session has ended, so nobody waits for its sections. */
    void leave() {
        left = true;
    }

    boolean hasGivenUp(long nowNanos) {
        return left || (limited && nowNanos - untilNanos > 0);
    }
}
