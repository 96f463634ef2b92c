package dev.skein.replication.shard.change;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;

/** Counts what a user has not read, from the index alone. */
public record UnreadCounter(StoreReader view, Progress progress, String user, int unreadMax) {
    /** Own and expired messages that a count may pass for each one that it may count. */
    private static final int PASSED_PER_COUNTED = 4;

    public UnreadCount count(String channel) {
        ChannelHead head = ChannelHead.of(view, progress, channel);
        ChangeRows rows = new ChangeRows(view, head);
        ByteString reader = Label.user(ChannelKey.of(channel), user);
        long read = rows.readThrough(reader);
        long unread = 0;
        long rowsLeft = (1L + PASSED_PER_COUNTED) * unreadMax;
        try (Cursor originals = rows.originals(read + 1, head.lastSerial)) {
            while (unread <= unreadMax && originals.next() && --rowsLeft >= 0) {
                Original original = Original.read(originals.value());
                boolean own = original.message().label().user().equals(reader);
                unread += own || original.expiresMillis() <= progress.logTime ? 0 : 1;
            }
        }
        long lastUnlabelled = head.firstLabelled() - 1;
        long firstUnread = Math.max(read + 1, head.firstReadable());
        if (firstUnread <= lastUnlabelled && unread <= unreadMax && rowsLeft >= 0) {
            long from = Math.max(firstUnread, lastUnlabelled - rowsLeft + 1);
            unread += ReadableMessages.count(view, head, from, lastUnlabelled, progress.logTime);
            rowsLeft -= lastUnlabelled - firstUnread + 1;
        }
        return UnreadCount.newBuilder()
                .setChannel(channel)
                .setRead(read)
                .setUnread((int) Math.min(unread, unreadMax))
                .setMore(unread > unreadMax || rowsLeft < 0)
                .setPosition(Lineage.position(progress.epoch(), head.lastSerial))
                .build();
    }
}
