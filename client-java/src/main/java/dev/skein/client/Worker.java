package dev.skein.client;

import java.util.concurrent.CompletableFuture;

/** A running member of a consumer group. It outlives lost connections and leader changes. Thread-safe. */
public interface Worker extends AutoCloseable {
    String group();

    /** Completes when the worker has first joined its group. Fails if it was refused or stopped before that. */
    CompletableFuture<Void> started();

    /**
     * Completes when the worker has stopped. Fails if the cluster ended it, for example because the group was deleted
     * or the credential revoked, or if the client was closed before the worker had finished.
     */
    CompletableFuture<Void> ended();

    /**
     * Begins a graceful stop and returns at once; a handler may call it. No further handler call starts, and prefetched
     * messages return to the group without counting an attempt. Deliveries in progress get {@link
     * ConsumeOptions#withCloseTimeout} to be settled and confirmed.
     */
    void stop();

    /** Calls {@link #stop} and waits until the worker has ended. It does not wait when a handler calls it. */
    @Override
    void close();
}
