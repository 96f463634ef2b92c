package dev.skein.server.loopback;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.server.grpc.MessagingCalls;
import dev.skein.server.grpc.PresenceCalls;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.NodeIdentity;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.server.testing.RecordingAudit;
import dev.skein.wire.SocketBytes;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** A node: messaging over loop-back replicas, on two real ports. */
public final class LoopbackNode implements AutoCloseable {

    /** Identity of every loop-back cluster. */
    public static final String CLUSTER_ID = "loopback";

    private static final EventLoopGroup THREADS = new MultiThreadIoEventLoopGroup(
            2, new DefaultThreadFactory("loopback-loop", true), NioIoHandler.newFactory());

    private final NodeId id;
    private final LoopbackReplication replication;
    private final MessagingServices messaging;
    private final Server client;
    private final Server peer;
    private final ManagedChannel channel;

    LoopbackNode(NodeId id, Collection<LoopbackShard> shards, SessionLimits sessions, FanoutLimits fanout) {
        this.id = id;
        replication = new LoopbackReplication(id, shards);
        messaging = new MessagingServices(
                new MessagingServices.Parts(
                        new NodeIdentity(id, "us", "a", CLUSTER_ID),
                        new RecordingAudit(),
                        replication,
                        new Locations(id, replication, new Silent(), TimeSource.system()),
                        LoopbackNode::paced,
                        TimeSource.system(),
                        new Random(7),
                        new MetricRegistry(),
                        sessions,
                        fanout),
                new Loops(THREADS));
        MessagingCalls calls = new MessagingCalls(messaging);
        client = serve(calls, new PresenceCalls(calls, messaging));
        peer = serve(messaging.nodeService(Optional.empty()));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", client.getPort())
                .usePlaintext()
                .build();
    }

    public NodeId id() {
        return id;
    }

    public MessagingServices messaging() {
        return messaging;
    }

    /** A client's connection to the node. */
    public ManagedChannel channel() {
        return channel;
    }

    public LoopbackReplication replication() {
        return replication;
    }

    /** Where other nodes call it. */
    public String peerAddress() {
        return "127.0.0.1:" + peer.getPort();
    }

    /** The node stops answering other nodes: connections break. */
    public void breakPeerPort() {
        peer.shutdownNow();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        messaging.close();
        client.shutdownNow();
        peer.shutdownNow();
    }

    private static ManagedChannel paced(String address) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(address).usePlaintext().eventLoopGroup(THREADS);
        return SocketBytes.paced(
                builder, sockets -> builder.channelFactory(sockets::get).build());
    }

    private static Server serve(BindableService... services) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                    .addServices(Stream.of(services)
                            .map(BindableService::bindService)
                            .toList())
                    .build()
                    .start();
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    /** Gossip that knows nothing. */
    public static final class Silent implements Neighbours {

        @Override
        public Optional<NodeId> leaderOf(ShardId shard) {
            return Optional.empty();
        }

        @Override
        public boolean reachable(NodeId node) {
            return true;
        }

        @Override
        public long rttMicros(String region) {
            return 0;
        }
    }
}
