package dev.skein.replication;

import java.util.List;

/**
 * Where a section spent its time at the leader, in microseconds. Each stage begins where the one before it ends.
 *
 * @param proposed until it was put into an entry
 * @param synced until the leader's own log had synced that entry, or until the commit if followers were faster
 * @param committed until a quorum had the entry and the apply thread took it
 * @param applied until readers could see it
 */
public record LeaderStages(int proposed, int synced, int committed, int applied) {

    /** Of an outcome that had no entry of its own, or whose leader is of an earlier release. */
    public static final LeaderStages UNKNOWN = new LeaderStages(0, 0, 0, 0);

    private static final int COUNT = 4;

    /** The instants of an entry, by the leader's monotonic clock. */
    public record Entry(long proposedNanos, long syncedNanos, long committedNanos, long appliedNanos) {

        public LeaderStages ofSection(long queuedNanos) {
            return new LeaderStages(
                    micros(proposedNanos - queuedNanos),
                    micros(syncedNanos - proposedNanos),
                    micros(committedNanos - syncedNanos),
                    micros(appliedNanos - committedNanos));
        }

        private static int micros(long nanos) {
            return (int) Math.max(0, Math.min(Integer.MAX_VALUE, nanos / 1_000));
        }
    }

    /** Reads {@code ForwardResult.stage_micros}. */
    public static LeaderStages of(List<Integer> micros) {
        return micros.size() < COUNT
                ? UNKNOWN
                : new LeaderStages(micros.get(0), micros.get(1), micros.get(2), micros.get(3));
    }

    public List<Integer> toList() {
        return isKnown() ? List.of(proposed, synced, committed, applied) : List.of();
    }

    public boolean isKnown() {
        return !equals(UNKNOWN);
    }

    public long totalMicros() {
        return (long) proposed + synced + committed + applied;
    }
}
