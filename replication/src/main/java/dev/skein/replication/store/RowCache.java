package dev.skein.replication.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One shard's part of the process's cache for {@link StoreReader#getCached}. Thread-safe. */
final class RowCache {

    private static final int ENTRY_BYTES = 160;

    private static final Cache<Key, byte[]> ROWS = CacheBuilder.newBuilder()
            .maximumWeight(Runtime.getRuntime().maxMemory() / 16)
            .<Key, byte[]>weigher((key, row) -> ENTRY_BYTES + row.length)
            .expireAfterAccess(Duration.ofMinutes(1))
            .build();

    /** Serves most lookups. The cache does not see those, so a row in constant use is read again once a minute. */
    private final WeakTable<byte[]> recent = new WeakTable<>();

    private record Key(RowCache owner, long id) {}

    byte @Nullable [] get(StoreReader store, byte[] key) {
        long id =
                (long) key[0] << (Long.SIZE - Byte.SIZE) | ByteBuffer.wrap(key).getLong(1);
        byte[] row = recent.get(id);
        if (row == null) {
            row = load(store, key, new Key(this, id));
            if (row != null) {
                recent.put(id, row);
            }
        }
        return row;
    }

    private static byte @Nullable [] load(StoreReader store, byte[] key, Key cached) {
        byte[] row = ROWS.getIfPresent(cached);
        if (row == null) {
            row = store.get(key);
            if (row != null) {
                ROWS.put(cached, row);
            }
        }
        return row;
    }
}
