package dev.skein.systemtests.tls;

import com.google.protobuf.MessageLite;
import dev.skein.wire.Errors;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls any RPC as anybody. */
final class Caller {

    private static final long DEADLINE_SECONDS = 10;

    /** What came of a call. */
    enum Outcome {
        /** Its message or its own error came back. */
        SERVED,
        /** The port has no such RPC. */
        UNKNOWN_RPC,
        /** The connection didn't come about. */
        NO_CONNECTION,
        /** The call was refused for who called. */
        REFUSED,
        /** The call was refused for what it showed as its right to call. */
        UNAUTHENTICATED;

        boolean isDenied() {
            return this == NO_CONNECTION || this == REFUSED || this == UNAUTHENTICATED;
        }
    }

    private final String address;
    private final Credential credential;
    private final String authorization;

    Caller(String address, Credential credential) {
        this(address, credential, "");
    }

    /** @param authorization the header of this name; empty: none */
    Caller(String address, Credential credential, String authorization) {
        this.address = address;
        this.credential = credential;
        this.authorization = authorization;
    }

    /** Sends an empty message. */
    Outcome call(MethodDescriptor<?, ?> method) {
        return call(method, new byte[0]);
    }

    Outcome call(MethodDescriptor<?, ?> method, MessageLite message) {
        return call(method, message.toByteArray());
    }

    Outcome call(MethodDescriptor<?, ?> method, byte[] message) {
        ManagedChannel channel = connect();
        try {
            return call(channel, method, message);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Calls several RPCs on one connection: a handshake succeeds or fails before any RPC is named. */
    Map<MethodDescriptor<?, ?>, Outcome> callAll(
            List<MethodDescriptor<?, ?>> methods, Map<String, ? extends MessageLite> messages) {
        ManagedChannel channel = connect();
        try {
            Map<MethodDescriptor<?, ?>, Outcome> outcomes = new LinkedHashMap<>();
            for (MethodDescriptor<?, ?> method : methods) {
                MessageLite message = messages.get(method.getFullMethodName());
                outcomes.put(method, call(channel, method, message == null ? new byte[0] : message.toByteArray()));
            }
            return outcomes;
        } finally {
            channel.shutdownNow();
        }
    }

    private Outcome call(ManagedChannel channel, MethodDescriptor<?, ?> method, byte[] message) {
        ClientCall<byte[], byte[]> call = channel.newCall(
                method.toBuilder(Bytes.MARSHALLER, Bytes.MARSHALLER).build(),
                CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
        FirstAnswer answer = new FirstAnswer();
        call.start(answer, headers());
        call.request(1);
        call.sendMessage(message);
        call.halfClose();
        Outcome outcome = answer.outcome.join();
        call.cancel("enough", null);
        return outcome;
    }

    private Metadata headers() {
        Metadata headers = new Metadata();
        if (!authorization.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        }
        return headers;
    }

    private ManagedChannel connect() {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget("dns:///" + address)
                .proxyDetector(target -> null)
                .disableRetry();
        try {
            return credential.isPlaintext()
                    ? builder.usePlaintext().build()
                    : builder.sslContext(credential.clientContext()).build();
        } catch (IOException | GeneralSecurityException bad) {
            throw new IllegalStateException(credential.name(), bad);
        }
    }

    private static final class FirstAnswer extends ClientCall.Listener<byte[]> {

        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        /** Headers come from a service, and from nobody else. */
        private boolean reached;

        @Override
        public void onHeaders(Metadata headers) {
            reached = true;
        }

        @Override
        public void onMessage(byte[] message) {
            outcome.complete(Outcome.SERVED);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            reached |= !trailers.keys().isEmpty();
            outcome.complete(of(status, trailers));
        }

        private Outcome of(Status status, Metadata trailers) {
            var error = Errors.fromThrowable(status.asRuntimeException(trailers));
            if (error != null) {
                return switch (error.getReason()) {
                    case REASON_IDENTITY_REFUSED -> Outcome.REFUSED;
                    case REASON_UNAUTHENTICATED, REASON_CREDENTIAL_EXPIRED -> Outcome.UNAUTHENTICATED;
                    default -> Outcome.SERVED;
                };
            }
            return switch (status.getCode()) {
                case UNAVAILABLE -> reached ? Outcome.SERVED : Outcome.NO_CONNECTION;
                case UNIMPLEMENTED -> Outcome.UNKNOWN_RPC;
                default -> Outcome.SERVED;
            };
        }
    }

    private enum Bytes implements MethodDescriptor.Marshaller<byte[]> {
        MARSHALLER;

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
