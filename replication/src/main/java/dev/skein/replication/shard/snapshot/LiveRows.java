package dev.skein.replication.shard.snapshot;

import com.google.protobuf.ByteString;
import dev.skein.replication.Mutation;
import dev.skein.replication.shard.channel.KeyTable;
import dev.skein.replication.shard.dedup.IdBlocks;
import dev.skein.replication.shard.dedup.LegacyIdRows;
import dev.skein.replication.shard.dedup.Producer;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.snapshot.SnapshotFile.SnapshotRows;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.io.IOException;
import java.util.Map;

/**
 * Enumerates a table for a snapshot. Several tables delete a row for nearly every publish, and the store keeps those
 * tombstones until a full compaction, so a scan of them would take time in proportion to the history. Their rows are
 * found through the rows that refer to them.
 */
final class LiveRows {

    private LiveRows() {}

    /** Hands out every row of a table once, in no particular order. */
    static void forEach(StoreReader view, byte table, SnapshotRows rows) throws IOException {
        switch (table) {
            case Keys.SEQUENCES -> forEach(view, Keys.PRODUCERS, (key, row) -> sequences(view, key, row, rows));
            case Keys.MESSAGE_IDS -> forEach(view, Keys.ID_EXPIRY, (key, row) -> ids(view, key, row, rows));
            case Keys.KEYED ->
                forEach(view, Keys.LATEST, (key, row) -> rows.row(KeyTable.keyedKey(key, row), KeyTable.keyedRow(key)));
            case Keys.ID_EXPIRY -> {
                long first = Progress.of(view).idsForgottenBelow;
                scan(view, Keys.numbered(table, first), Keys.end(table), rows);
            }
            case Keys.ID_BLOCKS -> {
                scan(view, Keys.start(table), Keys.numbered(table, 0), rows);
                copy(view.scan(Keys.numbered(table, IdBlocks.firstNumber(view)), Keys.end(table)), rows);
            }
            default -> scan(view, Keys.start(table), Keys.end(table), rows);
        }
    }

    static void heads(StoreView view, SnapshotRows rows) throws IOException {
        copy(view.heads(), rows);
    }

    private static void copy(Cursor cursor, SnapshotRows rows) throws IOException {
        try (cursor) {
            while (cursor.next()) {
                rows.row(cursor.key(), cursor.value());
            }
        }
    }

    private static void sequences(StoreReader view, byte[] key, byte[] row, SnapshotRows rows) throws IOException {
        Producer producer = Producer.read(ByteString.copyFrom(key, 1, Keys.PRODUCER_BYTES), row);
        scan(
                view,
                Keys.sequence(producer.id, producer.rememberedFrom),
                Keys.sequence(producer.id, producer.last + 1),
                rows);
    }

    private static void ids(StoreReader view, byte[] key, byte[] expiry, SnapshotRows rows) throws IOException {
        for (Map.Entry<byte[], byte[]> id : LegacyIdRows.idsOf(view, key, expiry)) {
            rows.row(id.getKey(), id.getValue());
        }
    }

    private static void scan(StoreReader view, byte[] from, byte[] to, SnapshotRows rows) throws IOException {
        try (Cursor cursor = view.ascending(from, to)) {
            if (from[0] == Keys.RUNS && Mutation.SNAPSHOT_LACKS_A_RUN.isOn()) {
                cursor.next();
            }
            while (cursor.next()) {
                rows.row(cursor.key(), cursor.value());
            }
        }
    }
}
