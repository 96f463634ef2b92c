package dev.skein.local.launch;

import dev.skein.core.text.TextFiles;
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
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Asks one node's Admin service, past the WAN emulator. */
final class AdminCaller implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 3;
    private static final int KEY_BYTES_MAX = 4_096;
    private static final int ANSWER_BYTES_MAX = 16 << 20;

    /** What a node reads as true. */
    private static final Set<String> TRUE = Set.of("true", "yes", "on");

    private final ManagedChannel channel;

    AdminCaller(String endpoint) {
        this(endpoint, new Metadata());
    }

    /** With the cluster's own credential, if its nodes control access. */
    AdminCaller(String endpoint, ClusterPlan plan) throws IOException {
        this(
                endpoint,
                credential(new ObjectMapper()
                        .<JsonNode>valueToTree(plan.launch().nodeSettings())
                        .path("access")));
    }

    private AdminCaller(String endpoint, Metadata headers) {
        this.channel = NettyChannelBuilder.forTarget(endpoint)
                .proxyDetector(address -> null)
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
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

    /** The root key, or else the first configured key that the client port accepts. */
    private static Metadata credential(JsonNode access) throws IOException {
        Optional<String> key = access.has("rootKey")
                ? Optional.of(TextFiles.read(Path.of(access.get("rootKey").asString("")), KEY_BYTES_MAX))
                : access.path("apiKeys")
                        .valueStream()
                        .filter(each -> TRUE.contains(
                                each.path("clientPort").asString("").toLowerCase(Locale.ROOT)))
                        .map(each -> each.path("key").asString(""))
                        .findFirst();
        Metadata headers = new Metadata();
        key.ifPresent(secret -> headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + secret.strip()));
        return headers;
    }

    private AdminGrpc.AdminBlockingStub stub() {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
