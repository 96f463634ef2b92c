package dev.skein.replication.shard.consumer;

import dev.skein.core.RestoreLimits;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.store.StoreReader;

/** Turns a backup's pending channels into rows of a group whose floor starts at the end of the restored log. */
final class RestoredRows {

    private RestoredRows() {}

    /** At the limit of rows it lowers the floor instead, which repeats messages but skips none. */
    static void add(StoreReader store, GroupRows group, ChannelHead head, ChannelProgress pending) {
        String channel = pending.getChannel();
        long next = Backlog.firstPending(store, head, pending);
        if (!head.retains(next) || !group.matches(channel) || group.channels.get(channel) != null) {
            return;
        }
        Run run = RunCursor.at(store, head, next);
        if (group.channels.size() < RestoreLimits.PENDING_CHANNELS_MAX) {
            group.channels.put(
                    cut(pending, head.lastSerial).setTimeMs(run.timeMillis()).build());
        } else if (!run.slices().isEmpty() && run.slices().get(0).shardSerial() <= group.floor()) {
            group.header.setFloor(ConsumerFloor.newBuilder()
                    .setIndex(run.index())
                    .setShardSerial(run.slices().get(0).shardSerial() - 1)
                    .setTimeMs(run.timeMillis()));
        }
    }

    /** Serials above the restored ones are assigned again, so they must not count as done. */
    private static ChannelProgress.Builder cut(ChannelProgress pending, long lastSerial) {
        ChannelProgress.Builder row =
                ChannelProgress.newBuilder().setChannel(pending.getChannel()).setDoneThrough(pending.getDoneThrough());
        for (DoneSerials done : pending.getDoneAheadList()) {
            if (done.getFirst() <= lastSerial) {
                row.addDoneAheadBuilder().setFirst(done.getFirst()).setLast(Math.min(done.getLast(), lastSerial));
            }
        }
        return row;
    }
}
