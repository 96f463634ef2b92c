package dev.skein.replication.shard.dedup;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.Cursor;
import java.util.Arrays;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The table {@link Keys#PRODUCER_CHECKS} as a queue ordered by time. Its first keys are read ahead, because a cursor
 * costs more than applying an entry, and one from the table's start would pass every deleted row. Owned by the apply
 * thread.
 */
final class ProducerChecks {

    private static final int AHEAD_MAX = 64;
    private static final byte[] END = Keys.end(Keys.PRODUCER_CHECKS);

    private final PendingWrites writes;

    /** Every key of the table below {@link #readTo}. */
    private final TreeSet<byte[]> ahead = new TreeSet<>(Arrays::compareUnsigned);

    private byte[] readTo = Keys.start(Keys.PRODUCER_CHECKS);

    ProducerChecks(PendingWrites writes) {
        this.writes = writes;
    }

    void add(long timeMillis, ByteString producer) {
        byte[] key = Keys.producerCheck(timeMillis, producer);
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
        if (ahead.isEmpty() && !Arrays.equals(readTo, END)) {
            try (Cursor rows = writes.ascending(readTo, END)) {
                while (ahead.size() < AHEAD_MAX && rows.next()) {
                    ahead.add(rows.key());
                }
            }
            readTo = ahead.size() < AHEAD_MAX ? END : Keys.after(ahead.last());
        }
        return ahead.isEmpty() ? null : ahead.first();
    }

    void remove(byte[] key) {
        ahead.remove(key);
        writes.remove(key);
    }
}
