package dev.skein.router;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.ExchangeResponse;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.router.gossip.GossipConfig;
import dev.skein.router.gossip.SelfFacts;
import dev.skein.router.gossip.SelfIdentity;
import dev.skein.router.routes.RoutingRules;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a router talks to a peer that offers a stream, and to one that does not. */
class GossipStreamIT {

    private enum Streams {
        NOT_OFFERED,
        ANSWER,
        FAIL,
        STAY_SILENT
    }

    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger streamed = new AtomicInteger();
    private final PeerChannels channels = new PeerChannels();
    private volatile Streams streams = Streams.ANSWER;
    private Server peer;
    private RouterNode router;

    @AfterEach
    void stop() {
        router.close();
        peer.shutdownNow();
        channels.close();
    }

    @Test
    void exchangesMoveToOneStream() throws IOException {
        start(Streams.ANSWER, Duration.ofSeconds(30));

        eventually("streamed exchanges", () -> streamed.get() >= 3);

        assertEquals(1, calls.get());
        assertEquals(1, opened.get());
    }

    @Test
    void aPeerOfAnEarlierReleaseGetsSingleCalls() throws IOException {
        start(Streams.NOT_OFFERED, Duration.ofSeconds(30));

        eventually("single calls", () -> calls.get() >= 3);

        assertEquals(0, opened.get());
    }

    @Test
    void aFailedStreamIsFollowedByACallAndANewStream() throws IOException {
        start(Streams.FAIL, Duration.ofSeconds(30));

        eventually("a second stream", () -> calls.get() >= 2 && opened.get() >= 2);
    }

    @Test
    void soIsASilentOne() throws IOException {
        start(Streams.STAY_SILENT, Duration.ofMillis(500));

        eventually("a second stream", () -> calls.get() >= 2 && opened.get() >= 2);
    }

    private void start(Streams behaviour, Duration timeout) throws IOException {
        streams = behaviour;
        peer = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Peer())
                .build()
                .start();
        GossipConfig usual = GossipConfig.standard();
        Duration often = Duration.ofMillis(10);
        GossipConfig gossip = new GossipConfig(
                often, often, 1, 1, often, timeout, usual.forgetDead(), usual.forgetLeft(), usual.phi());
        String address = "us-a.test:7000";
        RouterConfig config = new RouterConfig(
                new SelfIdentity("us-a", "us", "a", address, address, false),
                List.of("127.0.0.1:" + peer.getPort()),
                gossip,
                RoutingRules.standard());
        RouterSeams seams = new RouterSeams(channels::to, TimeSource.system(), new Random(1), new MetricRegistry());
        router = RouterNode.create(config, () -> SelfFacts.idle("cluster-1"), other -> {}, seams);
        router.start();
    }

    private final class Peer extends GossipGrpc.GossipImplBase {

        @Override
        public void exchange(ExchangeRequest request, StreamObserver<ExchangeResponse> caller) {
            calls.incrementAndGet();
            caller.onNext(ExchangeResponse.newBuilder()
                    .setStreams(streams != Streams.NOT_OFFERED)
                    .build());
            caller.onCompleted();
        }

        @Override
        public StreamObserver<ExchangeRequest> exchangeStream(StreamObserver<ExchangeResponse> caller) {
            opened.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(ExchangeRequest request) {
                    streamed.incrementAndGet();
                    if (streams == Streams.ANSWER) {
                        caller.onNext(ExchangeResponse.getDefaultInstance());
                    } else if (streams == Streams.FAIL) {
                        caller.onError(Status.UNAVAILABLE.asRuntimeException());
                    }
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
