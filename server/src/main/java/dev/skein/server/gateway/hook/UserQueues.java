package dev.skein.server.gateway.hook;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Limits the hook requests in flight for one user's reads, over all their calls and connections at this node. A user has
 * a few queues, and each sends one request at a time. Thread-safe.
 */
final class UserQueues {

    private record Key(String user, int queue) {}

    /** Completes when the last request of a queue has ended. Empty queues have no entry. */
    private final Map<Key, CompletableFuture<Void>> tails = new ConcurrentHashMap<>();

    /** Sends the request in its turn, unless the result is cancelled by then. Consecutive numbers run in parallel. */
    CompletableFuture<HookOutcome> submit(String user, int number, Supplier<CompletableFuture<HookOutcome>> request) {
        Key key = new Key(user, Math.floorMod(number, HookLimits.CLIENT_IN_FLIGHT_MAX));
        CompletableFuture<HookOutcome> outcome = new CompletableFuture<>();
        CompletableFuture<Void> queued = new CompletableFuture<>();
        CompletableFuture<Void> ended = tails.compute(
                key,
                (same, tail) -> (tail == null ? queued : CompletableFuture.allOf(tail, queued))
                        .thenCompose(turn ->
                                outcome.isDone() ? queued : request.get().thenAccept(outcome::complete)));
        ended.whenComplete((done, failure) -> tails.remove(key, ended));
        // The request must not start while the map is locked.
        queued.complete(null);
        return outcome;
    }
}
