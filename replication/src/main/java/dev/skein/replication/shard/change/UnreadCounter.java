package dev.skein.replication.shard.change;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.change.MessageLists.Listed;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.channel.Threading;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.Authors;
import dev.skein.wire.ChannelKey;
import java.util.OptionalLong;

/** Counts what a user has not read. Only messages from before changes were enabled need more than the index. */
public record UnreadCounter(StoreReader view, Progress progress, String user, int unreadMax, Pages pages) {
    /** Reads from the log. */
    public interface Pages {
        ChannelPage read(ChannelQuery query);
    }

    /** Of a channel's messages without labels, so much is read from the log. The index counts the older ones. */
    private static final int SEARCHED_BYTES_MAX = 256 << 10;

    /** Own and expired messages that a count may pass for each one that it may count. */
    private static final int PASSED_PER_COUNTED = 4;

    public UnreadCount count(String channel) {
        ChannelHead head = ChannelHead.of(view, progress, channel);
        if (!progress.hasParticipants()) {
            return count(head, 0);
        }
        ParticipantRecord own = new RoomRows(view).own(channel, user);
        return RoomRows.takesPart(own)
                ? count(head, own.getJoinedSerial())
                : UnreadCount.newBuilder()
                        .setChannel(channel)
                        .setError(RoomRefusals.notParticipant(channel))
                        .build();
    }

    /** Messages before the serial at which the user joined are not unread. */
    public UnreadCount count(ChannelHead head, long joinedSerial) {
        String channel = head.channel();
        ChangeRows rows = new ChangeRows(view, head);
        ByteString reader = Label.user(ChannelKey.of(channel), user);
        long read = rows.readThrough(reader);
        long firstUnread = Math.max(Math.max(read + 1, joinedSerial), head.firstReadable());

        Counting counting = new Counting(Threading.user(reader));
        long unlisted = new MessageLists(head).visit(view, firstUnread, counting::add);
        if (unlisted >= firstUnread) {
            try (Cursor originals = rows.originals(firstUnread, unlisted)) {
                boolean more = true;
                while (more && originals.next()) {
                    more = counting.add(Listed.of(Original.read(originals.value())));
                }
            }
        }

        long unread = counting.unread;
        long rowsLeft = counting.left;
        long lastUnlabelled = head.firstLabelled() - 1;
        if (firstUnread <= lastUnlabelled && unread <= unreadMax && rowsLeft >= 0) {
            long from = Math.max(firstUnread, lastUnlabelled - rowsLeft + 1);
            unread += countUnlabelled(head, from, lastUnlabelled);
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

    private final class Counting {
        private final long reader;
        long unread;
        long left = (1L + PASSED_PER_COUNTED) * unreadMax;

        Counting(long reader) {
            this.reader = reader;
        }

        /** Returns whether the count goes on. */
        boolean add(Listed message) {
            // Imported messages precede all others, and are not unread.
            if (message.expiresMillis() == 0 || --left < 0) {
                return false;
            }
            unread += message.user() == reader || message.expiresMillis() <= progress.logTime ? 0 : 1;
            return unread <= unreadMax;
        }
    }

    /** Only the log has their authors, and the times to live of those from below feature level 7. */
    private long countUnlabelled(ChannelHead head, long first, long last) {
        long unread = 0;
        long next = last;
        int bytesLeft = SEARCHED_BYTES_MAX;
        while (next >= first && bytesLeft > 0) {
            ChannelPage page = pages.read(new ChannelQuery(
                    head.channel(), next, true, (int) (next - first + 1), bytesLeft, OptionalLong.empty()));
            for (TailMessage message : page.messages()) {
                MessageBody body = message.stored().getBody();
                unread += message.serial() >= first && !Authors.user(body).equals(user) ? 1 : 0;
                bytesLeft -= body.getSerializedSize();
            }
            next = page.nextSerial();
            // A page without gaps has ended at its limit of bytes.
            if (page.gaps().isEmpty()) {
                break;
            }
        }
        return unread + ReadableMessages.count(view, head, first, next, progress.logTime);
    }
}
