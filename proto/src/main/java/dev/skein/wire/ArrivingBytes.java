package dev.skein.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Reports that bytes of a call's responses arrive, also while a message is incomplete. On a slow link, one message can
 * take longer than a heartbeat timeout. gRPC reports whole HTTP/2 frames, which have up to 16 KiB.
 */
public final class ArrivingBytes implements ClientInterceptor {

    private final ClientStreamTracer.Factory tracers;

    /** The listener runs on the transport's thread, and must not block. */
    public ArrivingBytes(Runnable listener) {
        ClientStreamTracer tracer = new ClientStreamTracer() {
            @Override
            public void inboundHeaders() {
                listener.run();
            }

            @Override
            public void inboundWireSize(long bytes) {
                listener.run();
            }
        };
        tracers = new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return tracer;
            }
        };
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(tracers));
    }
}
