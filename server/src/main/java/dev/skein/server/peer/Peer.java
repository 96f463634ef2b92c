package dev.skein.server.peer;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.ReplicationException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Another node, as the target of one attempt.
 *
 * @param timeout of each call
 * @param requester the end of its lifetime ends the downloads
 */
public record Peer(NodeId node, ManagedChannel channel, Duration timeout, Requester requester) {

    public Peer(NodeId node, ManagedChannel channel, Duration timeout) {
        this(node, channel, timeout, Requester.NODE);
    }

    /** Makes a unary call. The future fails with the call's status. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        return call(channel, method, request);
    }

    /** The same for a response that may hold a refusal, which becomes a {@link ReplicationException}. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Function<R, Error> refusal) {
        return unlessRefused(call(method, request), refusal);
    }

    /** The same for a read with a large response. The timeout ends with the response's first bytes. */
    public <Q, R> CompletableFuture<R> download(MethodDescriptor<Q, R> method, Q request, Function<R, Error> refusal) {
        return unlessRefused(Download.of(this, method, request), refusal);
    }

    private static <R> CompletableFuture<R> unlessRefused(CompletableFuture<R> call, Function<R, Error> refusal) {
        return call.thenApply(response -> {
            Error error = refusal.apply(response);
            if (!error.equals(Error.getDefaultInstance())) {
                throw new ReplicationException(error);
            }
            return response;
        });
    }

    /** Passes on an admin call, marked so that the node does not pass it on again. */
    public <Q, R> CompletableFuture<R> forward(MethodDescriptor<Q, R> method, Q request, NodeId self) {
        return call(ClientInterceptors.intercept(channel, Forwarded.mark(self)), method, request);
    }

    private <Q, R> CompletableFuture<R> call(Channel through, MethodDescriptor<Q, R> method, Q request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return UnaryAnswer.of(
                response -> ClientCalls.asyncUnaryCall(through.newCall(method, options), request, response));
    }
}
