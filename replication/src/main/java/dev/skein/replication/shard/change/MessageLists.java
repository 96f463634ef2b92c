package dev.skein.replication.shard.change;

import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Predicate;

/**
 * What an unread count needs of a channel's original messages, packed about forty to a row of {@link
 * Keys#MESSAGE_LISTS}. Messages from below feature level 8 are not listed until a snapshot is loaded.
 *
 * <p>The key of a full row has the serial of its last message. The newest row has a fixed key, so adding to it needs no
 * cursor. A row may begin with messages below the first readable serial. Replicas differ in where their rows end.
 */
record MessageLists(ChannelHead head) {

    private static final int FULL_BYTES = 512;
    private static final long NEWEST = Long.MAX_VALUE;

    /** @param user see {@link #user(ByteString)} */
    record Listed(long serial, long user, long expiresMillis) {

        static Listed of(Original original) {
            Located message = original.message();
            return new Listed(
                    message.serial(), MessageLists.user(message.label().user()), original.expiresMillis());
        }

        private RowWriter write(RowWriter row) {
            return row.number(serial).fixed(user).number(Long.MAX_VALUE - expiresMillis);
        }
    }

    /** The start of a label's user; 0 for nobody. */
    static long user(ByteString label) {
        return label.isEmpty() ? 0 : label.asReadOnlyByteBuffer().getLong();
    }

    /** Adds the channel's next original. */
    void add(PendingWrites writes, Original original) {
        byte[] before = writes.get(key(NEWEST));
        byte[] added = Listed.of(original).write(new RowWriter()).done();
        byte[] row = before == null ? added : Bytes.concat(before, added);
        if (row.length < FULL_BYTES) {
            writes.put(key(NEWEST), row);
        } else {
            writes.remove(key(NEWEST));
            writes.put(key(original.message().serial()), row);
        }
    }

    /** All earlier messages go too, so only the rows that end with one of these are removed. That needs no cursor. */
    void purge(PendingWrites writes, NavigableSet<Long> serials) {
        for (long serial : serials) {
            if (writes.get(key(serial)) != null) {
                writes.remove(key(serial));
            }
        }
        byte[] newest = writes.get(key(NEWEST));
        if (newest != null && lastSerial(read(newest)) <= serials.last()) {
            writes.remove(key(NEWEST));
        }
    }

    void remove(PendingWrites writes, NavigableSet<Long> serials) {
        for (Long next = serials.first(); next != null; ) {
            byte[] key;
            List<Listed> messages;
            try (Cursor rows = writes.ascending(key(next), key(-1))) {
                if (!rows.next()) {
                    return;
                }
                key = rows.key();
                messages = read(rows.value());
            }

            writes.remove(key);
            messages.removeIf(each -> each.serial < head.firstReadable() || serials.contains(each.serial));
            if (!messages.isEmpty()) {
                RowWriter row = new RowWriter();
                messages.forEach(each -> each.write(row));
                writes.put(Keys.lastNumber(key) == NEWEST ? key : key(lastSerial(messages)), row.done());
            }
            next = serials.higher(Keys.lastNumber(key));
        }
    }

    /**
     * Visits the listed messages from a serial on, newest first, while the visitor returns true.
     *
     * @return the highest serial that the lists do not cover; 0 if the visit has ended before
     */
    long visit(StoreReader view, long first, Predicate<Listed> visitor) {
        long uncovered = head.lastSerial;
        try (Cursor rows = view.descending(key(first), key(-1))) {
            while (rows.next()) {
                for (Listed each : Lists.reverse(read(rows.value()))) {
                    if (each.serial < first || !visitor.test(each)) {
                        return 0;
                    }
                    uncovered = each.serial - 1;
                }
            }
        }
        return uncovered;
    }

    private byte[] key(long serial) {
        return Keys.ofChannel(Keys.MESSAGE_LISTS, head.key(), serial);
    }

    private static long lastSerial(List<Listed> messages) {
        return messages.getLast().serial;
    }

    private static List<Listed> read(byte[] stored) {
        List<Listed> messages = new ArrayList<>();
        RowReader row = new RowReader(stored);
        while (row.hasMore()) {
            messages.add(new Listed(row.number(), row.fixedLong(), Long.MAX_VALUE - row.number()));
        }
        return messages;
    }
}
