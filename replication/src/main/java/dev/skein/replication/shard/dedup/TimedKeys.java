package dev.skein.replication.shard.dedup;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.Cursor;
import java.util.Arrays;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A table of {@link Keys#timed} keys as a queue ordered by time. Its first keys are read ahead, because a cursor
 * costs more than applying an entry, and one from the table's start would pass every deleted row. Owned by the apply
 * thread.
 */
final class TimedKeys {

    private static final int AHEAD_MAX = 64;

    private final PendingWrites writes;
    private final byte table;
    private final byte[] end;

    /** Every key of the table below {@link #readTo}. */
    private final TreeSet<byte[]> ahead = new TreeSet<>(Arrays::compareUnsigned);

    private byte[] readTo;

    TimedKeys(PendingWrites writes, byte table) {
        this.writes = writes;
        this.table = table;
        this.readTo = Keys.start(table);
        this.end = Keys.end(table);
    }

    void add(long timeMillis, ByteString id) {
        byte[] key = Keys.timed(table, timeMillis, id);
        writes.put(key, new byte[0]);
        if (Arrays.compareUnsigned(key, readTo) < 0) {
            ahead.add(key);
        }
        if (ahead.size() > AHEAD_MAX) {
            readTo = ahead.last();
            ahead.remove(readTo);
        }
    }

    /** The earliest key; null when the table is empty. */
    byte @Nullable [] first() {
        if (ahead.isEmpty() && !Arrays.equals(readTo, end)) {
            try (Cursor rows = writes.ascending(readTo, end)) {
                while (ahead.size() < AHEAD_MAX && rows.next()) {
                    ahead.add(rows.key());
                }
            }
            readTo = ahead.size() < AHEAD_MAX ? end : Keys.after(ahead.last());
        }
        return ahead.isEmpty() ? null : ahead.first();
    }

    void remove(byte[] key) {
        ahead.remove(key);
        writes.remove(key);
    }
}
