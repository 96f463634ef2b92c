package dev.skein.client.internal.grpc;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * How admin operations reach the cluster.
 *
 * @param requests sends and retries
 * @param callbacks runs code of the application
 * @param timeout of one request, with its retries
 * @param endpoint the only node to ask; empty: any node
 */
public record AdminCalls(Requests requests, Executor callbacks, Duration timeout, Optional<String> endpoint) {

    /** Sends one request. The future completes on {@link #callbacks}, and fails with a {@code SkeinException}. */
    public <T> CompletableFuture<T> send(boolean harmlessToRepeat, Requests.Call<T> call) {
        return endpoint.isPresent()
                ? requests.sendTo(endpoint.get(), timeout, harmlessToRepeat, call)
                : requests.send(timeout, harmlessToRepeat, call);
    }

    /** Calls that go to this node only. */
    public AdminCalls at(String node) {
        return new AdminCalls(requests, callbacks, timeout, Optional.of(node));
    }
}
