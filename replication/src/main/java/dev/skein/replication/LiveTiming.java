package dev.skein.replication;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A replica's timing, which may change while the replica runs. JRaft builds its timers once, from {@code atStart}; the
 * timers and option getters of this project apply the difference at each use. Thread-safe.
 *
 * @param atStart fixes the heartbeat interval and the shortest election timeout
 * @param source the present timing; called under JRaft's locks, so it must be cheap and must not block
 */
public record LiveTiming(RaftTiming atStart, Supplier<ElectionTiming> source) {

    /** A timing that never changes. */
    public static LiveTiming fixed(RaftTiming timing) {
        ElectionTiming elections = timing.elections();
        return new LiveTiming(timing, () -> elections);
    }

    /** The present timing. Its timeout is at least that of the start, for which the leader's heartbeats are timed. */
    public ElectionTiming now() {
        ElectionTiming present = source.get();
        return present.timeoutMillis() >= atStart.electionTimeoutMillis()
                ? present
                : new ElectionTiming(
                        atStart.electionTimeoutMillis(),
                        present.spreadMillis(),
                        present.patienceMillis(),
                        present.soleHeirOf(),
                        present.voters());
    }

    /** Whether the round trips between the voters have lengthened the election timeout. */
    public boolean isDistant() {
        return source.get().timeoutMillis() > atStart.electionTimeoutMillis();
    }

    /** How late a heartbeat may be with the shortest election timeout. */
    public long graceNanos() {
        return TimeUnit.MILLISECONDS.toNanos(atStart.electionTimeoutMillis() - atStart.heartbeatMillis());
    }

    /** The delay that JRaft would have drawn for a timer if it had started with {@code present}. */
    public long rebasedNanos(long delayNanos, ElectionTiming present) {
        return delayNanos + TimeUnit.MILLISECONDS.toNanos(present.timeoutMillis() - atStart.electionTimeoutMillis());
    }
}
