package dev.skein.replication.shard.consumer;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.Objects;

/** Finds the oldest retained message that a group is not done with, from the index alone. */
final class Backlog {

    static final long NONE = Long.MAX_VALUE;

    /** Entries above the floor that are searched. Reached: the result is the next entry's time, a lower bound. */
    private static final int ENTRIES_MAX = 65_536;

    private Backlog() {}

    /**
     * No message that the group is not done with has an earlier log time; {@link #NONE} if there is no such message.
     */
    static long oldestMillis(StoreReader view, GroupRows group) {
        long oldest = aboveFloor(view, group);
        for (ChannelProgress row : group.channels.list(Integer.MAX_VALUE)) {
            oldest = Math.min(oldest, inChannel(view, row));
        }
        return oldest;
    }

    private static long inChannel(StoreReader view, ChannelProgress row) {
        ChannelHead head = head(view, row.getChannel());
        long next = firstPending(view, head, row);
        return head.retains(next) ? RunCursor.at(view, head, next).timeMillis() : NONE;
    }

    /** The first readable serial that a row is not done with. It is beyond the channel's end if there is none. */
    static long firstPending(StoreReader view, ChannelHead head, ChannelProgress row) {
        long next = readableFrom(view, head, row.getDoneThrough() + 1);
        for (DoneSerials done : row.getDoneAheadList()) {
            if (done.getFirst() <= next && next <= done.getLast()) {
                next = readableFrom(view, head, done.getLast() + 1);
            }
        }
        return next;
    }

    private static long aboveFloor(StoreReader view, GroupRows group) {
        long oldest = NONE;
        try (Cursor entries =
                ChannelReader.retained(view, group.header.getFloor().getIndex())) {
            for (int seen = 0; oldest == NONE && entries.next(); seen++) {
                for (EntryRuns.Name name : EntryRuns.read(entries.value()).runs()) {
                    if (seen >= ENTRIES_MAX) {
                        oldest = Math.min(oldest, timeAbove(view, name, 0));
                    } else if (group.matches(name.channel()) && group.channels.get(name.channel()) == null) {
                        oldest = Math.min(oldest, timeAbove(view, name, group.floor()));
                    }
                }
            }
        }
        return oldest;
    }

    /** The time of a run that has a retained message above a shard serial. */
    private static long timeAbove(StoreReader view, EntryRuns.Name name, long shardSerial) {
        ChannelHead head = head(view, name.channel());
        if (!head.retains(name.firstSerial())) {
            return NONE;
        }
        Run run = Objects.requireNonNullElseGet(name.run(), () -> RunCursor.at(view, head, name.firstSerial()));
        return readableFrom(view, head, run.firstSerialAbove(shardSerial)) <= run.lastSerial()
                ? run.timeMillis()
                : NONE;
    }

    /** The first serial from this one on that is neither trimmed nor in a gap. */
    static long readableFrom(StoreReader view, ChannelHead head, long serial) {
        long next = Math.max(serial, head.firstReadable());
        for (HistoryGap gap = Gaps.from(view, head, next);
                gap != null && gap.getFirstSerial() <= next;
                gap = Gaps.from(view, head, next)) {
            next = gap.getLastSerial() + 1;
        }
        return next;
    }

    static ChannelHead head(StoreReader view, String channel) {
        return ChannelHead.read(channel, view.get(Keys.head(channel)));
    }
}
