package dev.skein.client.internal;

import dev.skein.client.SkeinException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Futures that the application may still be waiting for. Owned by the client's loop.
 *
 * <p>Completed futures are removed whenever the list has doubled, so adding takes constant time on average and
 * completing a future costs nothing extra.
 */
final class OpenFutures {

    private static final int PRUNE_AT_MIN = 1_024;

    private final List<CompletableFuture<?>> futures = new ArrayList<>();
    private int pruneAt = PRUNE_AT_MIN;

    void add(CompletableFuture<?> future) {
        if (futures.size() >= pruneAt) {
            prune();
        }
        futures.add(future);
    }

    /** Completes normally once every future added so far has succeeded or failed. */
    CompletableFuture<Void> allDone() {
        prune();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .exceptionally(reportedElsewhere -> null);
    }

    /** Fails every future that is still open, on the executor. */
    void failAll(SkeinException cause, Executor callbacks) {
        prune();
        List<CompletableFuture<?>> open = List.copyOf(futures);
        if (!open.isEmpty()) {
            callbacks.execute(() -> open.forEach(future -> future.completeExceptionally(cause)));
        }
    }

    private void prune() {
        futures.removeIf(CompletableFuture::isDone);
        pruneAt = Math.max(PRUNE_AT_MIN, 2 * futures.size());
    }
}
