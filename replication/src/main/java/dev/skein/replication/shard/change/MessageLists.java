package dev.skein.replication.shard.change;

import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Threading;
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

    /**
     * One message that is no reply.
     *
     * @param user see {@link Threading#user}
     * @param expiresMillis 0 for an imported message
     */
    record Listed(long serial, long user, long expiresMillis) {

        static Listed of(Original original) {
            Located message = original.message();
            return new Listed(
                    message.serial(),
                    Threading.user(message.label().user()),
                    message.label().isImported() ? 0 : original.expiresMillis());
        }

        private RowWriter write(RowWriter row) {
            return row.number(serial).fixed(user).number(Long.MAX_VALUE - expiresMillis);
        }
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
        Visit visit = new Visit(first, visitor);
        // Most visits end in the newest row, and a lookup costs a fraction of a cursor.
        byte[] newest = view.get(key(NEWEST));
        if (newest != null && !visit.passes(newest)) {
            return 0;
        }
        try (Cursor rows = view.descending(key(first), key(NEWEST))) {
            while (rows.next()) {
                if (!visit.passes(rows.value())) {
                    return 0;
                }
            }
        }
        return visit.uncovered;
    }

    /** The serial of the newest listed message; 0 if the newest row does not tell. */
    long newestSerial(StoreReader view) {
        byte[] newest = view.get(key(NEWEST));
        return newest == null ? 0 : lastSerial(read(newest));
    }

    private final class Visit {
        private final long first;
        private final Predicate<Listed> visitor;
        long uncovered = head.lastSerial;

        Visit(long first, Predicate<Listed> visitor) {
            this.first = first;
            this.visitor = visitor;
        }

        /** Returns whether the visit goes on after a row. */
        boolean passes(byte[] row) {
            for (Listed each : Lists.reverse(read(row))) {
                if (each.serial < first || !visitor.test(each)) {
                    return false;
                }
                uncovered = each.serial - 1;
            }
            return uncovered >= first;
        }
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
