package dev.skein.replication.shard.index;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;

/**
 * The keys of a segment's blocks, in numbered rows. RocksDB's Java iterator reads the blob of every key that it passes,
 * so without these rows, deleting a segment would read all of it. A row is committed with the blocks that it names.
 */
final class BlockDirectory {

    private static final int ROW_BYTES = 16 << 10;

    private final long id;
    private final PendingWrites writes;
    private final RowWriter row = new RowWriter();
    private int rows;

    BlockDirectory(long id, PendingWrites writes) {
        this.id = id;
        this.writes = writes;
    }

    /** Directories follow all blocks in the table of segments, because their ids have the highest bit set. */
    static byte[] start(long id) {
        return PostingSegment.start(id | Long.MIN_VALUE);
    }

    /** Format 7 also allows segments without a directory. */
    static boolean exists(StoreReader store, long id) {
        try (Cursor rows = store.ascending(start(id), start(id + 1))) {
            return rows.next();
        }
    }

    /** Removes the blocks that a row names, and returns their number. */
    static int removeBlocks(byte[] row, PendingWrites writes) {
        int blocks = 0;
        for (RowReader keys = new RowReader(row); keys.hasMore(); blocks++) {
            writes.remove(keys.bytes().toByteArray());
        }
        return blocks;
    }

    void add(byte[] blockKey) {
        row.bytes(blockKey, 0, blockKey.length);
        if (row.size() >= ROW_BYTES) {
            flush();
        }
    }

    /** Writes the keys that are in no row yet. */
    void flush() {
        if (row.size() > 0) {
            writes.append(Bytes.concat(start(id), Ints.toByteArray(rows++)), row.done());
            row.clear(Integer.MAX_VALUE);
        }
    }
}
