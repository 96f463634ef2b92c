package dev.skein.server.runtime.compression;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompressorRegistry;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Marks the messages that may hold a credential, for {@link SecretScanner}. The mark is gRPC's compressed flag, the only
 * bit that travels with a single message. The encoding is gzip at level 0, which compresses nothing and which every
 * release can read. Thread-safe.
 */
final class SecretMarker implements ClientInterceptor, ServerInterceptor {

    private static final String ENCODING = "gzip";
    private static final int BUFFER_BYTES = 4 << 10;

    /** For every channel and server that has this interceptor. */
    static CompressorRegistry encodings() {
        CompressorRegistry registry = CompressorRegistry.newEmptyInstance();
        registry.register(new io.grpc.Compressor() {
            @Override
            public String getMessageEncoding() {
                return ENCODING;
            }

            @Override
            public OutputStream compress(OutputStream out) throws IOException {
                return new StoredGzip(out);
            }
        });
        return registry;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (!CallSecrets.concern(method)) {
            return next.newCall(method, options);
        }
        CallSecrets secrets = new CallSecrets(method);
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withCompression(ENCODING))) {
            @Override
            public void sendMessage(Q request) {
                setMessageCompression(secrets.isSecret(request));
                super.sendMessage(request);
            }
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!CallSecrets.concern(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        CallSecrets secrets = new CallSecrets(call.getMethodDescriptor());
        call.setCompression(ENCODING);
        ServerCall<Q, A> marking = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A response) {
                setMessageCompression(secrets.isSecret(response));
                super.sendMessage(response);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(marking, headers)) {
            @Override
            public void onMessage(Q request) {
                secrets.received(request);
                super.onMessage(request);
            }
        };
    }

    private static final class StoredGzip extends GZIPOutputStream {
        StoredGzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.NO_COMPRESSION);
        }
    }
}
