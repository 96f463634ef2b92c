package dev.skein.client.internal.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Calls in their wire encoding, with the client's connections, credentials and retries. The client's jar
 * relocates its protos, so another module can exchange only bytes with it. Every call must be safe to repeat.
 */
public final class EncodedCalls {

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        private final Responses<byte[]> responses = Responses.undecoded();

        @Override
        public InputStream stream(byte[] request) {
            return new ByteArrayInputStream(request);
        }

        @Override
        public byte[] parse(InputStream response) {
            return responses.parse(response);
        }
    };

    private final AdminCalls calls;

    public EncodedCalls(AdminCalls calls) {
        this.calls = calls;
    }

    /** The client's request timeout. */
    public Duration timeout() {
        return calls.timeout();
    }

    /** Calls a method by its full gRPC name. The future fails with a {@code SkeinException}. */
    public CompletableFuture<byte[]> send(String method, byte[] request) {
        return calls.send(true, (channel, millis, response) -> start(channel, method, request, millis, response));
    }

    /**
     * The same for a call that takes longer than one attempt may. Each attempt asks for the node's status first, so
     * that only a node which responds in time gets the long timeout.
     */
    public CompletableFuture<byte[]> sendSlow(String method, byte[] request, Duration timeout) {
        return calls.send(true, (channel, millis, response) -> {
            Runnable slowCall = () -> start(channel, method, request, timeout.toMillis(), response);
            AdminGrpc.newStub(channel)
                    .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance(), new Probe(slowCall, response));
        });
    }

    /**
     * The same for a large request, which on a slow link would never fit the usual few seconds. Each attempt gets the
     * whole {@link #timeout}.
     *
     * @param retryFor how long failed attempts are repeated
     */
    public CompletableFuture<byte[]> sendLarge(String method, byte[] request, Duration retryFor) {
        return calls.requests()
                .send(
                        retryFor,
                        true,
                        (channel, _, response) ->
                                start(channel, method, request, timeout().toMillis(), response));
    }

    /** Opens a stream of responses, without a deadline. It is retried until its first response. */
    public EncodedStream stream(String method, byte[] request, Duration retryFor) {
        return new EncodedStream(calls.requests(), method(method, MethodType.SERVER_STREAMING), request, retryFor);
    }

    /** Translates an encoded {@code StatusResponse}. */
    public static ClusterStatus status(byte[] response) {
        try {
            return AdminValues.status(StatusResponse.parseFrom(response));
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("response: malformed (expected: a StatusResponse)", malformed);
        }
    }

    private static void start(
            Channel channel, String method, byte[] request, long millis, StreamObserver<byte[]> response) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(method(method, MethodType.UNARY), options), request, response);
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    private record Probe(Runnable slowCall, StreamObserver<byte[]> response) implements StreamObserver<StatusResponse> {

        @Override
        public void onNext(StatusResponse status) {
            slowCall.run();
        }

        @Override
        public void onError(Throwable failure) {
            response.onError(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
