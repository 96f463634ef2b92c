package dev.skein.local.launch;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Asks one node's Admin service, past the WAN emulator. */
final class AdminCaller implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 3;
    private static final int ANSWER_BYTES_MAX = 16 << 20;

    private final ManagedChannel channel;

    AdminCaller(String endpoint) {
        this.channel = NettyChannelBuilder.forTarget(endpoint)
                .proxyDetector(address -> null)
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .usePlaintext()
                .build();
    }

    StatusResponse status(boolean shards) {
        return stub().status(StatusRequest.newBuilder().setShards(shards).build());
    }

    /** Drains the node asked, or takes it back. */
    DrainResponse drain(boolean undo) {
        return stub().drain(DrainRequest.newBuilder().setUndo(undo).build());
    }

    /** The connection, with a deadline for each call on it. */
    Channel channel(Duration timeout) {
        return ClientInterceptors.intercept(channel, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
            }
        });
    }

    private AdminGrpc.AdminBlockingStub stub() {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
