package dev.skein.replication.group;

import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.change.GoneQueue;
import dev.skein.replication.shard.change.SurplusChanges;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells a leader which deletions and withdrawn reactions to compact: those that are old enough or over a limit by count,
 * once every consumer group is done with them. Owned by the host's thread.
 */
final class ObsoleteChanges {

    /** Reading the groups' progress is costly, and a paused group holds changes back for long. */
    private static final long GROUPS_READ_MILLIS = 5_000;

    private final ShardMachine machine;
    private final GoneQueue queue = GoneQueue.ofObsolete();
    private final SurplusChanges surplus = new SurplusChanges();
    private long groupsReadMillis;
    private long doneBeforeMillis;

    ObsoleteChanges(ShardMachine machine) {
        this.machine = machine;
    }

    /** Those that will be due after a delay. */
    List<GoneMessage> due(long nowMillis, long delayMillis) {
        if (!machine.policy().getChanges()) {
            return List.of();
        }
        long horizon = Math.max(0, nowMillis + delayMillis - machine.policy().getCompactAfterMs());
        List<GoneMessage> due = Stream.concat(
                        machine.housekeeping().gone(queue, horizon).stream(),
                        machine.housekeeping().surplus(surplus).stream())
                .toList();
        if (due.isEmpty() || machine.consumers().headers().isEmpty()) {
            return due;
        }

        long appliedMillis = machine.logTimeMillis();
        if (nowMillis - groupsReadMillis >= GROUPS_READ_MILLIS) {
            groupsReadMillis = nowMillis;
            doneBeforeMillis = Math.min(appliedMillis + 1, machine.consumers().doneBeforeMillis());
        }
        return due.stream().filter(each -> each.getDueMs() < doneBeforeMillis).toList();
    }
}
