package dev.skein.server.runtime.compression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkFrames;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.server.runtime.tls.NodeTransport;
import dev.skein.server.runtime.tls.PlaintextTransport;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.SelfSignedCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real gRPC over loopback. An end without a region has no compression, like a node of an earlier release. */
class CompressingTransportIT {

    private static final ByteString ZEROS = ByteString.copyFrom(new byte[100_000]);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final MetricRegistry callerMetrics = new MetricRegistry();
    private final MetricRegistry calleeMetrics = new MetricRegistry();

    @TempDir
    private Path directory;

    private Server server;
    private ManagedChannel channel;

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(30, TimeUnit.SECONDS);
        server.shutdownNow().awaitTermination(30, TimeUnit.SECONDS);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void bothDirectionsBetweenRegionsAreCompressed(boolean tls) throws Exception {
        connect(tls, "us", "eu");

        exchangeMessages();

        for (MetricRegistry end : List.of(callerMetrics, calleeMetrics)) {
            assertTrue(count(end, "compressedBytesSent") > 0);
            assertTrue(count(end, "uncompressedBytesSent") > 2 * count(end, "compressedBytesSent"));
            assertTrue(count(end, "uncompressedBytesReceived") > 2 * count(end, "compressedBytesReceived"));
        }
    }

    @ParameterizedTest
    @CsvSource({"false,us,us", "true,us,us", "false,us,", "true,us,", "false,,eu", "true,,eu"})
    void otherConnectionsWorkUncompressed(boolean tls, String callerRegion, String calleeRegion) throws Exception {
        connect(tls, callerRegion, calleeRegion);

        exchangeMessages();

        assertEquals(0, count(callerMetrics, "compressedBytesSent") + count(calleeMetrics, "compressedBytesSent"));
    }

    @ParameterizedTest
    @CsvSource({"APPEND_ENTRIES,CONTROL,true", "GET_FILE,'',true", "APPEND_ENTRIES,chat,false"})
    void controlEntriesAndSnapshotsAreNotCompressed(LinkFrame.Kind kind, String group, boolean secret)
            throws Exception {
        connect(true, "us", "eu");
        var link = RaftLinkGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .link();
        LinkFrames message = LinkFrames.newBuilder()
                .addFrames(LinkFrame.newBuilder()
                        .setKind(kind)
                        .setGroup(group)
                        .setCallId(1)
                        .setBody(ZEROS))
                .build();

        for (LinkFrames each : List.of(LinkFrames.getDefaultInstance(), message)) {
            link.write(each);
            assertEquals(each, link.read());
        }

        assertEquals(secret, count(calleeMetrics, "compressedBytesSent") > ZEROS.size());
        assertEquals(group.equals("CONTROL"), count(callerMetrics, "compressedBytesSent") > ZEROS.size());
    }

    @ParameterizedTest
    @CsvSource({"eu,true", ",false"})
    void aBrowsersCommandsAreNotCompressedAndAnyPeerReadsThem(String region, boolean negotiated) throws Exception {
        connect(false, "us", region);
        var node = NodeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);

        // More streams than the scanner remembers.
        for (int i = 0; i < 100; i++) {
            assertTrue(node.emulate(EmulateRequest.newBuilder().setFrame(ZEROS).build())
                    .getFound());
        }

        assertEquals(negotiated, count(callerMetrics, "compressedBytesSent") > 99L * ZEROS.size());
    }

    /** Small messages, and some that exceed a batch and the flow-control window. A quarter of each is random. */
    private void exchangeMessages() throws Exception {
        BlockingClientCall<LinkFrames, LinkFrames> link = RaftLinkGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .link();
        Random random = new Random(1);
        for (int size : new int[] {0, 10, 100, 100_000, 3, 500_000, 50}) {
            byte[] noise = new byte[size];
            random.nextBytes(noise);
            ByteString body = ByteString.copyFrom(noise).concat(ByteString.copyFrom(new byte[3 * size]));
            LinkFrames message = LinkFrames.newBuilder()
                    .addFrames(LinkFrame.newBuilder().setBody(body))
                    .build();
            link.write(message);
            assertEquals(message, link.read());
        }
    }

    private void connect(boolean tls, String callerRegion, String calleeRegion) throws Exception {
        NodeTransport transport = tls ? Tls.create() : new PlaintextTransport();
        NettyServerBuilder port = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(NioServerSocketChannel.class)
                .addService(new Echo())
                .addService(new Emulation());
        inRegion(transport, calleeRegion, calleeMetrics).protectPeerPort(port);
        server = port.build().start();
        NettyChannelBuilder connection = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .overrideAuthority("localhost")
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class);
        inRegion(transport, callerRegion, callerMetrics).protect(connection);
        channel = connection.build();
    }

    private NodeTransport inRegion(NodeTransport transport, String region, MetricRegistry metrics) {
        return region == null ? transport : CompressingTransport.wrap(transport, region, directory, metrics);
    }

    private static long count(MetricRegistry metrics, String name) {
        Meter meter = metrics.getMeters().get("link." + name);
        return meter == null ? 0 : meter.getCount();
    }

    private static final class Emulation extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void emulate(EmulateRequest request, StreamObserver<EmulateResponse> caller) {
            caller.onNext(EmulateResponse.newBuilder()
                    .setFound(request.getFrame().equals(ZEROS))
                    .build());
            caller.onCompleted();
        }
    }

    private static final class Echo extends RaftLinkGrpc.RaftLinkImplBase {
        @Override
        public StreamObserver<LinkFrames> link(StreamObserver<LinkFrames> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(LinkFrames message) {
                    responses.onNext(message);
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    private record Tls(SslContext server, SslContext client) implements NodeTransport {

        @SuppressWarnings("deprecation") // its replacement is in a Netty module that nothing else needs
        static Tls create() throws Exception {
            SelfSignedCertificate own = new SelfSignedCertificate("localhost", "EC", 256);
            own.delete();
            return new Tls(
                    GrpcSslContexts.configure(SslContextBuilder.forServer(own.key(), own.cert()))
                            .build(),
                    GrpcSslContexts.forClient().trustManager(own.cert()).build());
        }

        @Override
        public void protectPeerPort(NettyServerBuilder port) {
            port.sslContext(server);
        }

        @Override
        public void protectClientPort(NettyServerBuilder port) {}

        @Override
        public void protect(NettyChannelBuilder connection) {
            connection.sslContext(client);
        }

        @Override
        public List<ServerServiceDefinition> guarded(List<ServerServiceDefinition> services) {
            return services;
        }

        @Override
        public void close() {}
    }
}
