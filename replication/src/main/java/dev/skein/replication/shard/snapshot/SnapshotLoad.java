package dev.skein.replication.shard.snapshot;

import dev.skein.replication.shard.change.ChangeIndex;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import org.jspecify.annotations.Nullable;

/** Writes a snapshot's rows into a store, a bounded amount at a time, the progress row last of all. */
final class SnapshotLoad implements SnapshotFile.SnapshotRows {

    private static final long CHUNK_BYTES = 1 << 20;

    private final ShardStore store;
    private final PendingWrites chunk;
    private final long journaled;
    private long chunkBytes;
    private byte @Nullable [] progress;

    /** @param journaled the last entry for which the store keeps this replica's record of what to erase */
    SnapshotLoad(ShardStore store, long journaled) {
        this.journaled = journaled;
        this.store = store;
        this.chunk = new PendingWrites(store);
    }

    @Override
    public void row(byte[] key, byte[] value) {
        if (key[0] == Keys.META) {
            progress = value;
            return;
        }
        chunk.put(key, value);
        count(key.length + value.length);
    }

    void remove(byte[] key) {
        chunk.remove(key);
        count(key.length);
    }

    /** What the snapshot's progress row says, once it was read. */
    Progress progress() {
        return Progress.read(progress);
    }

    private void count(int bytes) {
        chunkBytes += bytes;
        if (chunkBytes >= CHUNK_BYTES) {
            writeChunk();
        }
    }

    void finish() {
        writeChunk();
        if (progress == null) {
            throw new StateBrokenException("snapshot without progress");
        }
        Progress loaded = progress();
        if (loaded.policy.getChanges()) {
            deriveChanges(loaded);
        }
        if (loaded.erases()) {
            ErasureJournal.scan(chunk, journaled, loaded.index);
        }
        chunk.put(Keys.meta(), progress);
        writeChunk();
    }

    private void deriveChanges(Progress loaded) {
        ChangeIndex changes = new ChangeIndex(chunk, loaded);
        try (Cursor entries =
                store.ascending(Keys.numbered(Keys.ENTRIES, loaded.trimmedBelow), Keys.end(Keys.ENTRIES))) {
            while (entries.next()) {
                byte[] row = entries.value();
                changes.addEntry(row);
                count(row.length);
            }
        }
    }

    void writeChunk() {
        store.write(chunk);
        chunk.clear();
        chunkBytes = 0;
    }
}
