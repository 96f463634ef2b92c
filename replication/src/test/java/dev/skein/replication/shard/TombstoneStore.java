package dev.skein.replication.shard;

import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreChanges;
import dev.skein.replication.store.StoreView;
import java.util.Arrays;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory that counts the removed keys in the ranges of apply's cursors: an LSM tree would walk over them.
 */
public final class TombstoneStore implements ShardStore {

    private final ShardStore rows = new InMemoryShardStore();
    private final TreeSet<byte[]> removed = new TreeSet<>(Arrays::compareUnsigned);
    private long passed;

    public long tombstonesPassed() {
        return passed;
    }

    @Override
    public void write(StoreChanges changes) {
        rows.write(changes);
        changes.forEach((key, value) -> {
            if (value == null) {
                removed.add(key);
            }
        });
    }

    @Override
    public Cursor ascending(byte[] from, byte[] to) {
        passed += removed.subSet(from, to).size();
        return rows.ascending(from, to);
    }

    @Override
    public Cursor descending(byte[] from, byte[] to) {
        passed += removed.subSet(from, to).size();
        return rows.descending(from, to);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return rows.get(key);
    }

    @Override
    public void clear() {
        rows.clear();
    }

    @Override
    public StoreView view() {
        return rows.view();
    }
}
