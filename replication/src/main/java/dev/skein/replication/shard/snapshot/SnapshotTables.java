package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.Table;
import dev.skein.replication.shard.snapshot.SnapshotFile.SnapshotRows;
import dev.skein.replication.store.StoreView;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.EnumSet;
import java.util.function.Predicate;

/** The tables of a {@link SnapshotFile}: each is its byte, its rows, a 0 and their count. */
final class SnapshotTables {

    static final byte END_OF_TABLES = 0;

    private static final int KEY_BYTES_MAX = 4 << 10;
    private static final int SMALL_ROWS_BYTES = 4 << 10;

    /** The ids of one entry make one row, each with the name of its channel: 46 MB at most. */
    private static final int VALUE_BYTES_MAX = 64 << 20;

    interface RowSource {
        void forEach(SnapshotRows rows) throws IOException;
    }

    private SnapshotTables() {}

    /** Writes those of the wanted tables that a snapshot of this state has. */
    static long writeTables(DataOutputStream out, StoreView view, Predicate<Table> wanted) throws IOException {
        Progress progress = Progress.of(view);
        long rows = 0;
        for (Table table : Table.values()) {
            if (table.isInSnapshot(progress) && wanted.test(table) && !isLeftOutByMutation(table)) {
                rows += writeTable(out, view, table.key());
            }
        }
        return rows;
    }

    private static boolean isLeftOutByMutation(Table table) {
        return Mutation.SNAPSHOT_WITHOUT_DEDUP.isOn()
                && EnumSet.of(
                                Table.PRODUCERS,
                                Table.PRODUCER_CHECKS,
                                Table.SEQUENCES,
                                Table.MESSAGE_IDS,
                                Table.ID_EXPIRY,
                                Table.ID_BLOCKS)
                        .contains(table);
    }

    static long writeTable(DataOutputStream out, StoreView view, byte table) throws IOException {
        return writeTable(out, table, rows -> LiveRows.forEach(view, table, rows));
    }

    static long writeTable(DataOutputStream out, byte table, RowSource source) throws IOException {
        out.writeByte(table);
        long[] count = new long[1];
        // A write to the stream costs more than a head's bytes, so small rows share one.
        RowWriter small = new RowWriter();
        source.forEach((key, value) -> {
            small.fixed(key.length).raw(key, 0, key.length).fixed(value.length);
            if (small.size() + value.length < SMALL_ROWS_BYTES) {
                small.raw(value, 0, value.length);
            } else {
                out.write(small.bytes(), 0, small.size());
                out.write(value);
                small.clear(Integer.MAX_VALUE);
            }
            count[0]++;
        });
        out.write(small.bytes(), 0, small.size());
        out.writeInt(0);
        out.writeLong(count[0]);
        return count[0];
    }

    static void readRows(DataInputStream in, SnapshotRows rows) throws IOException {
        long all = 0;
        for (byte table = in.readByte(); table != END_OF_TABLES; table = in.readByte()) {
            all += readTable(in, table, rows);
        }
        if (in.readLong() != all) {
            throw new SnapshotDamagedException("snapshot: " + all + " rows (expected: as many as written)");
        }
    }

    private static long readTable(DataInputStream in, byte table, SnapshotRows rows) throws IOException {
        long count = 0;
        for (int length = in.readInt(); length != 0; length = in.readInt()) {
            byte[] key = readBytes(in, length, KEY_BYTES_MAX);
            if (key[0] != table) {
                throw new SnapshotDamagedException("snapshot: a row is in the wrong table");
            }
            rows.row(key, readBytes(in, in.readInt(), VALUE_BYTES_MAX));
            count++;
        }
        if (in.readLong() != count) {
            throw new SnapshotDamagedException(
                    "snapshot: " + count + " rows of a table (expected: as many as written)");
        }
        return count;
    }

    private static byte[] readBytes(DataInputStream in, int length, int max) throws IOException {
        if (length < 0 || length > max) {
            throw new SnapshotDamagedException("snapshot: row of " + length + " bytes (expected: at most " + max + ")");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }
}
