package dev.skein.client;

import java.util.concurrent.CompletableFuture;

/**
 * Deletes and purges messages. Needs the permission {@code delete} on the channel. Serials never change: readers get a
 * gap with the cause {@code DELETED}.
 */
public interface Deletions {

    /** Reports what {@link #delete} would remove now, and changes nothing. */
    CompletableFuture<DeletionResult> preview(Deletion deletion);

    /**
     * Removes the messages, and publishes the notice in the same step. The bytes leave the replicas' disks afterwards.
     */
    CompletableFuture<DeletionResult> delete(Deletion deletion);
}
