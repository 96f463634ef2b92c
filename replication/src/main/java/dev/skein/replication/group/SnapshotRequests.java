package dev.skein.replication.group;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** JRaft refuses a snapshot while it writes another. Requests made meanwhile share the one after it. Thread-safe. */
final class SnapshotRequests {

    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private boolean waiting;

    /** Completes with a snapshot that starts after this call. */
    CompletableFuture<Void> after(Supplier<CompletableFuture<Void>> start) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Void> own = turn.thenCompose(now -> start.get());
        CompletableFuture<Void> earlier;
        synchronized (this) {
            if (waiting) {
                return last.copy();
            }
            waiting = true;
            earlier = last;
            last = own;
        }
        earlier.whenComplete((done, failure) -> {
            synchronized (this) {
                waiting = false;
            }
            turn.complete(true);
        });
        return own.copy();
    }
}
