package dev.skein.replication.shard.consumer;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.store.StoreReader;
import java.util.List;

/**
 * Records what retention removes before a group is done with it. Only apply can tell: afterwards nothing says which
 * channels the missing shard serials belonged to. Deleted, superseded and expired messages are not losses.
 *
 * @param run was trimmed at the log time {@code nowMillis}
 */
record Losses(GroupRows group, StoreReader store, ChannelHead head, Run run, long nowMillis) {

    /**
     * Records the part of a trimmed run that the group is not done with.
     *
     * @param readable the channel's first serial that was neither trimmed nor in a gap
     * @return how many messages were lost
     */
    long record(long readable) {
        ChannelProgress row = group.channels.get(head.channel());
        long next = Math.max(readable, row == null ? run.firstSerialAbove(group.floor()) : row.getDoneThrough() + 1);
        long lost = 0;
        for (DoneSerials done : row == null ? List.<DoneSerials>of() : row.getDoneAheadList()) {
            if (done.getFirst() > run.lastSerial()) {
                break;
            }
            lost += addReadable(next, done.getFirst() - 1);
            next = Math.max(next, Math.min(done.getLast(), run.lastSerial()) + 1);
        }
        return lost + addReadable(next, run.lastSerial());
    }

    /** Removes a loss as it was read, and keeps what was added since. */
    static void reported(GroupRows group, ChannelLoss reported) {
        ChannelLoss row = group.losses.get(reported.getChannel());
        if (row == null || reported.getLastSerial() < row.getFirstSerial()) {
            return;
        }
        if (reported.getLastSerial() >= row.getLastSerial()) {
            group.losses.remove(row.getChannel());
            return;
        }
        long left = Math.max(1, row.getMessages() - reported.getMessages());
        group.losses.put(row.toBuilder()
                .setFirstSerial(reported.getLastSerial() + 1)
                .setMessages(Math.min(left, row.getLastSerial() - reported.getLastSerial()))
                .build());
    }

    private long addReadable(long first, long last) {
        long lost = 0;
        long next = first;
        for (HistoryGap gap : Gaps.overlapping(store, head, first, last, Integer.MAX_VALUE)) {
            lost += addUnexpired(next, gap.getFirstSerial() - 1);
            next = gap.getLastSerial() + 1;
        }
        return lost + addUnexpired(next, last);
    }

    private long addUnexpired(long first, long last) {
        long lost = 0;
        long next = first;
        for (long serial = first; run.expires() && serial <= last; serial++) {
            if (run.expiresMillis(serial) <= nowMillis) {
                lost += add(group, head.channel(), next, serial - 1);
                next = serial + 1;
            }
        }
        return lost + add(group, head.channel(), next, last);
    }

    private static long add(GroupRows group, String channel, long first, long last) {
        if (first > last) {
            return 0;
        }
        long messages = last - first + 1;
        group.header.setLost(group.header.getLost() + messages);
        ChannelLoss row = group.losses.get(channel);
        if (row == null && group.losses.size() >= ConsumerLimits.LOST_CHANNELS_MAX) {
            group.header.setLostUnlisted(group.header.getLostUnlisted() + messages);
        } else {
            group.losses.put(ChannelLoss.newBuilder()
                    .setChannel(channel)
                    .setFirstSerial(row == null ? first : row.getFirstSerial())
                    .setLastSerial(last)
                    .setMessages(messages + (row == null ? 0 : row.getMessages()))
                    .build());
        }
        return messages;
    }
}
