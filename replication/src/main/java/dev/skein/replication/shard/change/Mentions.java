package dev.skein.replication.shard.change;

import dev.skein.core.Limits;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Threading;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The rows of {@link Keys#MENTIONS} of one room. A mention of everybody is one row, which every participant's count
 * reads. One more row bounds the serials of all mentions, so that most counts need no cursor.
 */
public record Mentions(ChannelHead head) {

    /** Rows that a count reads for a user, and again for everybody. Own and expired ones are among them. */
    private static final int ROWS_MAX = 2 * Limits.UNREAD_MENTIONS_MAX;

    /**
     * A user's unread mentions.
     *
     * @param first the serial of the oldest; 0 if there is none
     * @param thread in which that one is a reply
     */
    public record Unread(int count, long first, long thread) {}

    /** Makes the rows of a message equal to its present text. */
    void update(PendingWrites writes, Original original) {
        if (original.mentions().equals(original.indexedMentions)) {
            return;
        }
        remove(writes, original);
        Located message = original.message();
        byte[] row = new RowWriter()
                .number(message.label().thread())
                .fixed(Threading.user(message.label().user()))
                .number(Long.MAX_VALUE - original.expiresMillis())
                .done();
        original.mentions().forEach(user -> writes.put(key(user, message.serial()), row));
        original.indexedMentions = original.mentions();
        if (message.serial() > bound(writes)) {
            writes.put(boundKey(), new RowWriter().number(message.serial()).done());
        }
    }

    void remove(PendingWrites writes, Original original) {
        original.indexedMentions.forEach(
                user -> writes.remove(key(user, original.message().serial())));
    }

    public Unread unread(StoreReader view, String name, long firstUnread, long nowMillis) {
        NavigableMap<Long, Long> threads = new TreeMap<>();
        if (firstUnread <= bound(view)) {
            long user = Threading.user(Label.user(ChannelKey.of(head.channel()), name));
            for (long mentioned : new long[] {user, Threading.EVERYBODY}) {
                try (Cursor rows = view.ascending(key(mentioned, firstUnread), key(mentioned, Long.MAX_VALUE))) {
                    for (int read = 0; read < ROWS_MAX && rows.next(); read++) {
                        RowReader row = new RowReader(rows.value());
                        long thread = row.number();
                        if (row.fixedLong() != user && Long.MAX_VALUE - row.number() > nowMillis) {
                            threads.put(Keys.lastNumber(rows.key()), thread);
                        }
                    }
                }
            }
        }
        return threads.isEmpty()
                ? new Unread(0, 0, 0)
                : new Unread(
                        Math.min(threads.size(), Limits.UNREAD_MENTIONS_MAX),
                        threads.firstKey(),
                        threads.firstEntry().getValue());
    }

    /** Replicas may differ in it. */
    private long bound(StoreReader view) {
        byte[] row = view.get(boundKey());
        return row == null ? 0 : new RowReader(row).number();
    }

    private byte[] boundKey() {
        return key(Threading.EVERYBODY, 0);
    }

    private byte[] key(long user, long serial) {
        return Keys.ofChannel(Keys.MENTIONS, head.key(), user, serial);
    }
}
