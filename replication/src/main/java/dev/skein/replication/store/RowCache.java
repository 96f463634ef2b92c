package dev.skein.replication.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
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

    private record Key(RowCache owner, ByteString key) {}

    byte @Nullable [] get(StoreReader store, byte[] key) {
        Key cached = new Key(this, UnsafeByteOperations.unsafeWrap(key));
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
