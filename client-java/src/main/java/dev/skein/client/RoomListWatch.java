package dev.skein.client;

import java.util.concurrent.CompletableFuture;

/** A list of rooms that is being followed. It outlives lost connections. Thread-safe. */
public interface RoomListWatch extends AutoCloseable {

    /** Completes when it was closed. Fails if it was refused, its listener threw, or the client was closed. */
    CompletableFuture<Void> ended();

    @Override
    void close();
}
