package dev.skein.replication.store;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests to take removed rows out of the store's files. Universal compaction cannot rewrite a range of keys alone, so
 * all requests that wait together share one compaction of the whole store.
 */
public final class StoreRewrites {
    /** However many erasures there are, rewrites take at most a fifth of the time. */
    private static final int RESTS_PER_REWRITE = 4;

    private final AtomicReference<@Nullable CompletableFuture<Void>> next = new AtomicReference<>();

    // Of the requests that are being served. The sequence is that of the last write before them; -1 until it is
    // flushed.
    private @Nullable CompletableFuture<Void> done;
    private long sequence;
    private long restUntilNanos = System.nanoTime();

    /** Completes once the rows that were removed before this call are in no file. Thread-safe. */
    public CompletableFuture<Void> request() {
        return Objects.requireNonNull(next.updateAndGet(shared -> shared == null ? new CompletableFuture<>() : shared));
    }

    /**
     * Serves the requests if it can. Blocks for the disk; one thread at a time.
     *
     * @param hasRoom whether the disk can take so many more bytes
     */
    public void serve(RocksStore store, LongPredicate hasRoom) {
        if (done == null && System.nanoTime() - restUntilNanos >= 0) {
            done = next.getAndSet(null);
            sequence = -1;
        }
        if (done == null) {
            return;
        }
        if (sequence < 0) {
            store.flush();
            sequence = store.sequence();
        }
        // A compaction keeps the rows that an open view can see.
        if (!store.hasViewBefore(sequence) && hasRoom.test(store.bytesOnDisk())) {
            long startNanos = System.nanoTime();
            store.compact();
            store.rewriteManifest();
            restUntilNanos = System.nanoTime() + RESTS_PER_REWRITE * (System.nanoTime() - startNanos);
            done.complete(null);
            done = null;
        }
    }
}
