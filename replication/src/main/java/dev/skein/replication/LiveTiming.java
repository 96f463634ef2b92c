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

    /** The election timeout between voters that are close to each other. */
    private static final int NEAR_TIMEOUT_MILLIS = 500;

    /** The longest timeout of a preset. An operator who sets more wants pauses to be tolerated. */
    private static final int PRESET_TIMEOUT_MILLIS_MAX = 650;

    /** Covers one retransmitted TCP segment. */
    private static final int DISTANT_GRACE_MILLIS = 250;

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

    /** Whether the voters' distance, measured or named by a preset, has lengthened the election timeout. */
    public boolean isDistant() {
        return atStart.electionTimeoutMillis() <= PRESET_TIMEOUT_MILLIS_MAX
                && now().timeoutMillis() > NEAR_TIMEOUT_MILLIS;
    }

    /** How late a heartbeat may be. Distance delays all heartbeats alike, so it adds nothing. */
    public long graceNanos() {
        return TimeUnit.MILLISECONDS.toNanos(
                isDistant() ? DISTANT_GRACE_MILLIS : atStart.electionTimeoutMillis() - atStart.heartbeatMillis());
    }

    /** The delay that JRaft would have drawn for a timer if it had started with {@code present}. */
    public long rebasedNanos(long delayNanos, ElectionTiming present) {
        return delayNanos + TimeUnit.MILLISECONDS.toNanos(present.timeoutMillis() - atStart.electionTimeoutMillis());
    }
}
