package dev.skein.replication.shard.snapshot;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Table;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Loads a snapshot whose message index is in {@link IndexFiles}. The store keeps the index rows that it has, so a
 * replica that fell behind pays for what it missed and not for the whole history. Used once, by the apply thread.
 */
final class IndexImport {

    private static final int CACHED_HEADS = 50_000;

    /** What a head says about which rows are retained. */
    private record Extent(long firstSerial, long lastSerial) {}

    private final ShardStore store;
    private final IndexFiles files;
    private final List<IndexFile> needed;
    private final long applied;
    private final LoadingCache<String, Extent> extents =
            CacheBuilder.newBuilder().maximumSize(CACHED_HEADS).build(CacheLoader.from(this::extent));

    /**
     * Verifies the files that a store needs to reach a snapshot. Changes nothing.
     *
     * @param applied the last entry whose rows the store has
     */
    IndexImport(ShardStore store, IndexFiles files, long applied, long snapshot) throws IOException {
        this.store = store;
        this.files = files;
        this.applied = applied;
        this.needed = files.require(snapshot, applied);
        for (IndexFile file : needed) {
            files.verify(file);
        }
    }

    /** The progress row goes first and comes back last: a store without it is cleared at the next start. */
    void load(SnapshotFile state, Path directory) throws IOException {
        SnapshotLoad load = new SnapshotLoad(store, Progress.of(store).erases() ? applied : 0);
        for (Table table : Table.values()) {
            if (table.isClearedByLoad()) {
                remove(load, Keys.start(table.key()), Keys.end(table.key()));
            }
        }
        load.writeChunk();
        state.read(directory, load);
        load.writeChunk();
        remove(load, Keys.start(Keys.ENTRIES), Keys.numbered(Keys.ENTRIES, load.progress().trimmedBelow));
        LegacyBlockFiles.Import blocks = new LegacyBlockFiles.Import(store);
        blocks.removeTrimmed(load);
        for (IndexFile file : needed) {
            IndexFileFormat.read(files.path(file), files.shard(), (key, value) -> {
                if (key[0] == Keys.RUNS
                        ? blocks.isRetained(key)
                        : Keys.number(key) > applied && isRetainedEntry(value)) {
                    load.row(key, value);
                }
            });
        }
        load.finish();
    }

    private void remove(SnapshotLoad load, byte[] from, byte[] to) {
        try (Cursor rows = store.ascending(from, to)) {
            while (rows.next()) {
                load.remove(rows.key());
            }
        }
    }

    private boolean isRetainedEntry(byte[] row) {
        return EntryRuns.anyRun(row, run -> {
            Extent extent = extents.getUnchecked(run.channel());
            return extent.firstSerial() <= run.firstSerial() && run.firstSerial() <= extent.lastSerial();
        });
    }

    private Extent extent(String channel) {
        ChannelHead head = ChannelHead.readWithoutRuns(channel, store.get(Keys.head(channel)));
        return new Extent(head.firstSerial, head.lastSerial);
    }
}
