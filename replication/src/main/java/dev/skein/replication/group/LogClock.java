package dev.skein.replication.group;

import dev.skein.core.TimeSource;
import dev.skein.replication.Mutation;

/**
 * The clock that stamps a shard's entries. It is never behind the node's {@link ClusterClock}, which filters out wrong
 * wall clocks, and it never goes back: while it is ahead, it runs at three quarters of the monotonic clock's rate.
 *
 * <p>Owned by its shard's proposer lock.
 */
final class LogClock {

    /** A lead up to this is ordinary drift: log time waits for the clock instead of slowing down. */
    static final long TOLERANCE_MILLIS = 200;

    /** The mutation shows only after a shard was quiet for longer than this. */
    private static final long MUTATION_SLACK_MILLIS = 60_000;

    private final TimeSource time;
    private final long createdNanos;
    private boolean led;
    private long lastMillis;
    private long lastNanos;

    // Always 0 without the mutation.
    private long lagMillis;

    LogClock(TimeSource time) {
        this.time = time;
        this.createdNanos = time.nanoTime();
    }

    /** Starts a leadership: the first stamp is the present time, or what the log has reached if that is later. */
    void start(long logTimeMillis) {
        lastNanos = time.nanoTime();
        if (Mutation.REPLAY_AS_PRESENT.isOn() && logTimeMillis > 0 && !led) {
            long assumed = logTimeMillis + (lastNanos - createdNanos) / 1_000_000 + MUTATION_SLACK_MILLIS;
            lagMillis = Math.max(0, time.wallMillis() - assumed);
        }
        led = true;
        lastMillis = Math.max(logTimeMillis, time.wallMillis() - lagMillis);
    }

    /** The next stamp, in milliseconds since 1970. */
    long stamp() {
        long elapsed = Math.max(0, (time.nanoTime() - lastNanos) / 1_000_000);
        lastNanos += elapsed * 1_000_000;
        long now = time.wallMillis() - lagMillis;
        boolean ahead = lastMillis + elapsed - now > TOLERANCE_MILLIS;
        lastMillis = Math.max(now, ahead ? lastMillis + elapsed - elapsed / 4 : lastMillis);
        return lastMillis;
    }
}
