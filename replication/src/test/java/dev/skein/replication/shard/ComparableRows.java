package dev.skein.replication.shard;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Table;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** A table's rows as text, without the two fields of {@link Progress} that each replica moves at its own pace. */
public final class ComparableRows {
    private ComparableRows() {}

    /** The rows of all tables that are equal on all replicas. */
    public static List<String> replicated(StoreReader store) {
        return Stream.of(Table.values())
                .filter(table -> table.kind() == Table.Kind.REPLICATED)
                .flatMap(table -> of(store, table.key()).stream())
                .toList();
    }

    static List<String> of(StoreReader store, byte table) {
        List<String> rows = new ArrayList<>();
        try (Cursor cursor = store.ascending(Keys.start(table), Keys.end(table))) {
            while (cursor.next()) {
                byte[] value = table == Keys.META ? replicatedPart(cursor.value()) : cursor.value();
                rows.add(HexFormat.of().formatHex(cursor.key()) + "="
                        + HexFormat.of().formatHex(value));
            }
        }
        return rows;
    }

    private static byte[] replicatedPart(byte[] row) {
        Progress progress = Progress.read(row);
        progress.trimmedBelow = 0;
        progress.uncheckedFrom = 0;
        return progress.row();
    }
}
