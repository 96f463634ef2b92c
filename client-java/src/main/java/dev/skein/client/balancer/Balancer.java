package dev.skein.client.balancer;

import java.util.concurrent.CompletableFuture;

/**
 * The cluster's balancer. Thread-safe. Every call needs the admin permission, and changes need feature level 5. Futures
 * complete with the status after the change, or fail with a {@code SkeinException}.
 */
public interface Balancer {

    /** The settings and the moves under way. The moves are a few seconds old at most. */
    CompletableFuture<BalancerStatus> status();

    /** Starts no more moves, except those that the removal of a node or region needs. Moves under way finish. */
    CompletableFuture<BalancerStatus> pause();

    /** Ends a pause. */
    CompletableFuture<BalancerStatus> resume();

    /** Changes the settings that the argument names, all or none. */
    CompletableFuture<BalancerStatus> configure(BalancerChange change);
}
