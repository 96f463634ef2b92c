package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adjacent runs of a channel that gaps hide entirely. One row of {@link Keys#HOLES} replaces their postings, which each
 * replica then removes at its own pace. A channel never begins with a hole: it is trimmed with the run before it.
 *
 * @param lastIndex Raft index of the last run
 * @param timeMillis log time of the last run
 * @param previousIndex of the entry with the posting before the hole, where a search continues
 * @param previousOffset in that entry's row
 */
record Hole(
        long firstSerial,
        int count,
        long bytes,
        long lastIndex,
        long timeMillis,
        long previousIndex,
        int previousOffset) {

    /** The hole that begins with a serial. */
    static @Nullable Hole at(StoreReader view, ChannelHead head, long serial) {
        byte[] row = head.mayHaveHoles() ? view.get(key(head, serial)) : null;
        return row == null ? null : read(serial, row);
    }

    /** The last hole that begins at or below a serial. */
    static @Nullable Hole upTo(StoreReader view, ChannelHead head, long serial) {
        return head.mayHaveHoles() && serial >= head.firstSerial
                ? first(view.descending(key(head, head.firstSerial), key(head, serial + 1)))
                : null;
    }

    /** The first hole that begins above a serial. */
    static @Nullable Hole above(StoreReader view, ChannelHead head, long serial) {
        return head.mayHaveHoles() ? first(view.ascending(key(head, serial + 1), key(head, Long.MAX_VALUE))) : null;
    }

    /** Whether one hole has all serials of a range. */
    static boolean covers(StoreReader view, ChannelHead head, long first, long last) {
        Hole hole = upTo(view, head, first);
        return hole != null && hole.lastSerial() >= last;
    }

    static byte[] key(ChannelHead head, long firstSerial) {
        return Keys.ofChannel(Keys.HOLES, head.key(), firstSerial);
    }

    long lastSerial() {
        return firstSerial + count - 1;
    }

    /** A run without slices that stands for all of them. */
    Run run() {
        return new Run(firstSerial, lastIndex, timeMillis, count, bytes, List.of());
    }

    boolean canJoin(Hole next) {
        return lastSerial() + 1 == next.firstSerial && count <= Integer.MAX_VALUE - next.count;
    }

    Hole join(Hole next) {
        return new Hole(
                firstSerial,
                count + next.count,
                bytes + next.bytes,
                next.lastIndex,
                next.timeMillis,
                previousIndex,
                previousOffset);
    }

    byte[] row() {
        return new RowWriter()
                .number(count)
                .number(bytes)
                .number(lastIndex)
                .number(timeMillis)
                .number(previousIndex)
                .number(previousOffset)
                .done();
    }

    private static @Nullable Hole first(Cursor rows) {
        try (rows) {
            return rows.next() ? read(Keys.lastNumber(rows.key()), rows.value()) : null;
        }
    }

    private static Hole read(long firstSerial, byte[] stored) {
        RowReader row = new RowReader(stored);
        return new Hole(firstSerial, row.count(), row.number(), row.number(), row.number(), row.number(), row.count());
    }
}
