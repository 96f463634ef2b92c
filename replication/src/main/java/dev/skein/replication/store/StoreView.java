package dev.skein.replication.store;

import java.util.List;
import java.util.Optional;

/** A shard's rows as they were at one moment, whatever is written later. Any thread; close it soon. */
public interface StoreView extends StoreReader, AutoCloseable {

    @Override
    void close();

    /** Identifies this moment for {@link #headsChangedSince}, within one process. */
    default long version() {
        return 0;
    }

    /**
     * The keys of all heads that were written after an earlier view, and perhaps more. Empty if there are too many, if one
     * was removed, or if the store cannot tell.
     */
    default Optional<List<byte[]>> headsChangedSince(long version, int keysMax) {
        return Optional.empty();
    }

    /** All heads, in no particular order. */
    default Cursor heads() {
        return ascending(new byte[] {ShardStore.HEADS}, new byte[] {ShardStore.HEADS + 1});
    }
}
