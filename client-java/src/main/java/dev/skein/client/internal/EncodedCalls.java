package dev.skein.client.internal;

import dev.skein.client.SkeinClient;
import dev.skein.client.internal.grpc.AdminCalls;
import dev.skein.core.Checks;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets Skein's own tools call a node with a client's connections, credential and retries. Messages pass as bytes,
 * because the client's jar relocates protobuf and gRPC. Every call must be safe to repeat. Thread-safe.
 */
public final class EncodedCalls {

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    };

    private final AdminCalls calls;

    public EncodedCalls(SkeinClient client) {
        Checks.check(client instanceof RunningClient, "client", client, "one from SkeinClient.builder()");
        this.calls = ((RunningClient) client).adminCalls();
    }

    /** The client's request timeout. */
    public Duration timeout() {
        return calls.timeout();
    }

    /**
     * Sends one request. An attempt gets the whole {@link #timeout}, because a large request on a slow link would never
     * fit the usual few seconds.
     *
     * @param method the full name, such as {@code skein.backup.v1.Backup/Import}
     * @param retryFor how long failed attempts are repeated
     */
    public CompletableFuture<byte[]> call(String method, byte[] request, Duration retryFor) {
        return calls.requests().send(retryFor, true, (channel, _, response) -> {
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(timeout().toMillis(), TimeUnit.MILLISECONDS);
            ClientCalls.asyncUnaryCall(channel.newCall(method(method, MethodType.UNARY), options), request, response);
        });
    }

    /** Opens a stream of responses, without a deadline. It is retried until its first response. */
    public EncodedStream stream(String method, byte[] request, Duration retryFor) {
        return new EncodedStream(calls.requests(), method(method, MethodType.SERVER_STREAMING), request, retryFor);
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(name)
                .setType(type)
                .build();
    }
}
