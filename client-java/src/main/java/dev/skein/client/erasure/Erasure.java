package dev.skein.client.erasure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Physical erasure of what was deleted, purged, superseded or expired before the call. Nodes erase by themselves within
 * 10 minutes; these calls make them do it now. Thread-safe. Failures are {@code SkeinException}s.
 *
 * <p>A future completes when every node has finished, or after the timeout with a report that names those that have
 * not. The erasure continues after a timeout. A timeout of zero asks once.
 */
public interface Erasure {

    /**
     * Waits for the shard of a channel. Needs the permission DELETE on the channel.
     *
     * @param progress called with each report that differs from the one before and is not final; must not block
     */
    CompletableFuture<ErasureReport> awaitChannel(String channel, Duration timeout, Consumer<ErasureReport> progress);

    /**
     * Waits for all shards of a namespace, and of deleted namespaces of that name. Needs the permission
     * DELETE_NAMESPACE.
     *
     * @param progress called with each report that differs from the one before and is not final; must not block
     */
    CompletableFuture<ErasureReport> awaitNamespace(
            String namespace, Duration timeout, Consumer<ErasureReport> progress);

    /** Waits for the shard of a channel, without progress reports. */
    default CompletableFuture<ErasureReport> awaitChannel(String channel, Duration timeout) {
        return awaitChannel(channel, timeout, report -> {});
    }

    /** Waits for a namespace, without progress reports. */
    default CompletableFuture<ErasureReport> awaitNamespace(String namespace, Duration timeout) {
        return awaitNamespace(namespace, timeout, report -> {});
    }

    /**
     * Revokes a user's tokens, and erases their messages, changes, read markers and presence in all namespaces. Needs
     * the permission ADMIN, and DELETE on all channels. It is safe to repeat.
     *
     * @param cursor of the last report of an interrupted erasure; empty: begin
     * @param timeout for how long it waits for nodes without any progress; the report then names them
     * @param progress called after each step but the last; must not block
     */
    CompletableFuture<UserErasureReport> eraseUser(
            String user, String cursor, Duration timeout, Consumer<UserErasureReport> progress);

    /** The same in one namespace, which needs ADMIN and DELETE only there. A tenant's key needs no namespace. */
    CompletableFuture<UserErasureReport> eraseUserIn(
            String namespace, String user, String cursor, Duration timeout, Consumer<UserErasureReport> progress);
}
