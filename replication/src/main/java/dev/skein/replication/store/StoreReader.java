package dev.skein.replication.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads rows ordered by unsigned bytes of their keys. Arrays given and taken are not changed by either side afterwards. */
public interface StoreReader {

    /** The value, or null when there is no such row. */
    byte @Nullable [] get(byte[] key);

    /** Rows with {@code from <= key < to}, ascending; a consistent picture of the moment of the call. */
    Cursor ascending(byte[] from, byte[] to);

    /** Like {@link #ascending}, for many rows that are read once. They displace nothing from the block cache. */
    default Cursor scan(byte[] from, byte[] to) {
        return ascending(from, to);
    }

    /** Rows with {@code from <= key < to}, descending; a consistent picture of the moment of the call. */
    Cursor descending(byte[] from, byte[] to);

    /**
     * Like {@link #get}, for a row that is read often and whose bytes never change once written. A cache may serve it, even
     * after it was removed or bytes were appended to it.
     *
     * @param key a table's byte and a Raft index
     */
    default byte @Nullable [] getCached(byte[] key) {
        return get(key);
    }

    /** Passes on the rows of those heads that have one. Fetching them together overlaps their cache misses. */
    default void readHeads(List<byte[]> keys, HeadConsumer rows) {
        for (int i = 0; i < keys.size(); i++) {
            byte[] row = get(keys.get(i));
            if (row != null) {
                rows.accept(i, row, 0, row.length, HeadBatch.NO_ADDRESS);
            }
        }
    }
}
