package dev.skein.server.peer;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ReadChannelRequest;
import dev.skein.proto.node.v1.ReadChannelResponse;
import dev.skein.replication.jraft.rpc.WireProxy;
import dev.skein.wire.SocketBytes;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DownloadIT {
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    /** At the wire's rate, more than twice the timeout. */
    private static final ReadChannelResponse PAGE = ReadChannelResponse.newBuilder()
            .addMessages(StoredMessage.newBuilder()
                    .setBody(MessageBody.newBuilder().setPayload(ByteString.copyFrom(new byte[700_000]))))
            .build();

    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final CompletableFuture<Void> written = new CompletableFuture<>();
    private final Context.CancellableContext requester = Context.ROOT.withCancellation();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private Server server;
    private WireProxy wire;
    private ManagedChannel channel;

    @BeforeEach
    void connect() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .addService(new Pages())
                .build()
                .start();
        wire = new WireProxy(new InetSocketAddress(loopback, server.getPort()), 200_000);
        channel = SocketBytes.counted(sockets -> NettyChannelBuilder.forTarget(wire.address())
                .usePlaintext()
                .eventLoopGroup(loops)
                .channelFactory(sockets::get)
                .build());
        // Connecting must not count against the timeout.
        NodeServiceGrpc.newBlockingStub(channel).readChannel(request("empty"));
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        wire.close();
        server.shutdownNow();
        var _ = loops.shutdownGracefully();
    }

    @Test
    void aResponseThatKeepsArrivingOutlastsTheTimeout() throws Exception {
        assertEquals(PAGE, download("large").get(60, TimeUnit.SECONDS));
    }

    @Test
    void aResponseThatWaitsBehindAnotherOutlastsTheTimeout() throws Exception {
        CompletableFuture<ReadChannelResponse> first = download("large");
        written.get(60, TimeUnit.SECONDS);
        CompletableFuture<ReadChannelResponse> second = download("empty");

        assertEquals(ReadChannelResponse.getDefaultInstance(), second.get(60, TimeUnit.SECONDS));
        assertEquals(PAGE, first.get(60, TimeUnit.SECONDS));
    }

    @Test
    void aCallWithoutAResponseIsCancelledAndMayBeTriedElsewhere() throws Exception {
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> download("stalled").get(60, TimeUnit.SECONDS));

        assertEquals(
                Reason.REASON_READ_NOT_CONFIRMED, PeerErrors.ofRead(failure).getReason());
        cancelled.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aResponseStopsWhenItsRequesterLeaves() throws Exception {
        CompletableFuture<ReadChannelResponse> abandoned = download("large");
        written.get(60, TimeUnit.SECONDS);
        requester.cancel(null);

        ExecutionException failure = assertThrows(ExecutionException.class, () -> abandoned.get(60, TimeUnit.SECONDS));
        assertEquals("the requester has left", Status.fromThrowable(failure).getDescription());
    }

    @Test
    void aResponseThatWaitsBehindAnAbandonedOneOutlastsTheTimeout() throws Exception {
        CompletableFuture<ReadChannelResponse> abandoned = download("large");
        eventually(() -> assertTrue(SocketBytes.received(channel) > 20_000));
        requester.cancel(null);

        var other = new Peer(new NodeId("far"), channel, TIMEOUT)
                .download(NodeServiceGrpc.getReadChannelMethod(), request("empty"), ReadChannelResponse::getError);

        assertEquals(ReadChannelResponse.getDefaultInstance(), other.get(60, TimeUnit.SECONDS));
        assertTrue(abandoned.isCompletedExceptionally());
    }

    private CompletableFuture<ReadChannelResponse> download(String name) {
        return new Peer(new NodeId("far"), channel, TIMEOUT, new Requester(1, requester))
                .download(NodeServiceGrpc.getReadChannelMethod(), request(name), ReadChannelResponse::getError);
    }

    private static ReadChannelRequest request(String name) {
        return ReadChannelRequest.newBuilder().setChannel(name).build();
    }

    private final class Pages extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void readChannel(ReadChannelRequest request, StreamObserver<ReadChannelResponse> response) {
            if (request.getChannel().equals("stalled")) {
                ((ServerCallStreamObserver<ReadChannelResponse>) response)
                        .setOnCancelHandler(() -> cancelled.complete(null));
                return;
            }
            response.onNext(request.getChannel().equals("large") ? PAGE : ReadChannelResponse.getDefaultInstance());
            response.onCompleted();
            if (request.getChannel().equals("large")) {
                written.complete(null);
            }
        }
    }
}
