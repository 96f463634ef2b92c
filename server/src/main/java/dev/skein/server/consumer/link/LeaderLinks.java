package dev.skein.server.consumer.link;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.AttachWorker;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reaches the consumer groups of a shard at a given node, which may be this one. Thread-safe; never blocks. */
public final class LeaderLinks {
    /**
     * Streams to one node. A group has one of its own, so that HTTP/2 interleaves its leases with another group's
     * backlog. Each costs two heartbeats a second. Reached: further groups share them.
     */
    private static final int LINKS_PER_NODE_MAX = 32;

    private record Key(NodeId node, String group) {}

    private final NodeId self;
    private final LocalShards local;
    private final PeerChannels channels;
    private final Loops loops;
    private final TimeSource time;
    private final Map<Key, LeaderLink> links = new HashMap<>();

    public LeaderLinks(NodeId self, LocalShards local, PeerChannels channels, Loops loops, TimeSource time) {
        this.self = self;
        this.local = local;
        this.channels = channels;
        this.loops = loops;
        this.time = time;
    }

    /** Attaches a worker. Empty if that is not possible at the moment; the listener is then not called. */
    public Optional<ShardWorker> attach(
            NodeId node, ShardId shard, String group, String worker, WorkerListener listener) {
        if (node.equals(self)) {
            return local.attach(shard, group, worker, listener);
        }
        AttachWorker request = AttachWorker.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .setGroup(group)
                .setWorker(worker)
                .build();
        return channels.to(node).flatMap(channel -> link(node, group, channel).attach(request, listener));
    }

    private synchronized LeaderLink link(NodeId node, String group, ManagedChannel channel) {
        links.values().removeIf(LeaderLink::isClosed);
        return links.computeIfAbsent(
                keyOf(node, group),
                key -> new LeaderLink(node, channel, loops.of(node.hashCode()), time, channels.roundTrips()));
    }

    private Key keyOf(NodeId node, String group) {
        Key own = new Key(node, group);
        if (links.containsKey(own)) {
            return own;
        }
        List<Key> open =
                links.keySet().stream().filter(key -> key.node.equals(node)).toList();
        return open.size() < LINKS_PER_NODE_MAX ? own : open.get(Math.floorMod(group.hashCode(), open.size()));
    }
}
