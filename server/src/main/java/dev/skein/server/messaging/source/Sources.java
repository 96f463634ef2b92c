package dev.skein.server.messaging.source;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.peer.locate.ReplicaOrder;
import dev.skein.server.runtime.loop.Loop;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The replicas a channel can be read from, nearest first. Thread-safe. */
public final class Sources implements AutoCloseable {

    private final NodeId self;
    private final ReplicaOrder order;
    private final PeerChannels channels;

    /** Connections of their own, so that live messages do not wait behind pages. */
    private final PeerChannels follows;

    private final ReaderPool readers;
    private final Loop loop;
    private final TimeSource time;

    // Keyed by members of the cluster.
    private final Map<NodeId, FollowLink> links = new ConcurrentHashMap<>();

    public Sources(Locations locations, PeerChannels channels, ReaderPool readers, Loop loop, TimeSource time) {
        this.self = locations.self();
        this.order = locations.replicas();
        this.channels = channels;
        this.follows = channels.separate();
        this.readers = readers;
        this.loop = loop;
        this.time = time;
    }

    /** The best source of a shard. */
    public Optional<ChannelSource> nearest(ShardId shard) {
        return order.nearest(shard)
                .flatMap(node -> at(node, shard))
                .or(() -> of(shard).stream().findFirst());
    }

    /** All sources of a shard, in the {@link ReplicaOrder}. */
    public List<ChannelSource> of(ShardId shard) {
        return at(order.of(shard), shard);
    }

    /** All sources of a shard's new messages; see {@link ReplicaOrder#toFollow}. */
    public List<ChannelSource> toFollow(ShardId shard) {
        List<NodeId> nodes = order.toFollow(shard);
        // Any of them may be needed after a failure, which should not have to wait for a handshake.
        nodes.stream()
                .filter(node -> !node.equals(self))
                .forEach(node -> follows.to(node).ifPresent(channel -> channel.getState(true)));
        return at(nodes, shard);
    }

    /** A source has just failed; others come first for a while. */
    public void failed(NodeId node) {
        order.failed(node);
    }

    @Override
    public void close() {
        links.values().forEach(FollowLink::close);
        follows.close();
    }

    ChannelSource local(ShardId shard, Requester requester) {
        return new LocalSource(self, order.requireLocal(shard), readers, requester);
    }

    ChannelSource remote(Peer peer) {
        return new RemoteSource(peer, link(peer.node(), follows.to(peer.node()).orElse(peer.channel())));
    }

    private List<ChannelSource> at(List<NodeId> nodes, ShardId shard) {
        return nodes.stream().flatMap(node -> at(node, shard).stream()).toList();
    }

    private Optional<ChannelSource> at(NodeId node, ShardId shard) {
        return node.equals(self)
                ? order.local(shard).map(replica -> new LocalSource(self, replica, readers, Requester.NODE))
                : channels.to(node).map(channel -> remote(new Peer(node, channel, callTimeout(node))));
    }

    private Duration callTimeout(NodeId node) {
        return Duration.ofNanos(channels.roundTrips().timeoutNanos(node, RemoteSource.CALL_TIMEOUT.toNanos()));
    }

    private FollowLink link(NodeId node, ManagedChannel channel) {
        return links.compute(
                node, (key, link) -> link != null && link.uses(channel) ? link : replaced(node, link, channel));
    }

    private FollowLink replaced(NodeId node, @Nullable FollowLink old, ManagedChannel channel) {
        if (old != null) {
            loop.execute(old::close);
        }
        return new FollowLink(channel, loop, time, channels.roundTrips().silenceNanosMax(node));
    }
}
