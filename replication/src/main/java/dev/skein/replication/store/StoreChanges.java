package dev.skein.replication.store;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rows to write together. */
public interface StoreChanges {

    /** Each changed key once; a null value removes the row. */
    void forEach(BiConsumer<byte[], byte @Nullable []> change);

    /** The same changes in the same order, of which heads may come as a batch. */
    default void forEach(BiConsumer<byte[], byte @Nullable []> change, Consumer<HeadBatch> heads) {
        forEach(change);
    }
}
