package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Ranks the replicas of a shard for reading. Thread-safe. */
public final class ReplicaOrder {
    /** A node that has just failed is put last for this long. */
    private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeId self;
    private final Replication replication;
    private final Neighbours neighbours;
    private final ShardMap shards;
    private final TimeSource time;
    private final Map<NodeId, Long> failedAtNanos = new ConcurrentHashMap<>();

    ReplicaOrder(NodeId self, Replication replication, Neighbours neighbours, ShardMap shards, TimeSource time) {
        this.self = self;
        this.replication = replication;
        this.neighbours = neighbours;
        this.shards = shards;
        this.time = time;
    }

    /** The first of {@link #of}. */
    public Optional<NodeId> nearest(ShardId shard) {
        return local(shard).filter(this::isCurrent).isPresent()
                ? Optional.of(self)
                : of(shard).stream().findFirst();
    }

    /** The local replica, then reachable nodes by round trip, then the others. A lagging local replica comes last. */
    public List<NodeId> of(ShardId shard) {
        // A gateway has no Raft link that would reveal a follower that is cut off, so among equals it takes the leader.
        Optional<NodeId> leader = shards.node(self).isEmpty() ? neighbours.leaderOf(shard) : Optional.empty();
        List<NodeId> nodes = shards.replicas(shard).stream()
                .filter(node -> !node.equals(self))
                .map(node -> new Ranked(node, isSuspect(node), rttMicros(node)))
                .sorted(Comparator.comparing(Ranked::suspect)
                        .thenComparing(Ranked::rttMicros)
                        .thenComparing(ranked -> !leader.equals(Optional.of(ranked.node()))))
                .map(Ranked::node)
                .collect(Collectors.toCollection(ArrayList::new));
        local(shard).ifPresent(replica -> nodes.add(isCurrent(replica) ? 0 : nodes.size(), self));
        return nodes;
    }

    /** The replica on this node, if it can be read. */
    public Optional<ShardReplica> local(ShardId shard) {
        return replication
                .replica(shard)
                .filter(replica -> shards.keepsUp(self, replica) && !replica.isFenced() && replica.hasState());
    }

    /** The same, or NO_REPLICA as a {@link ReplicationException}. */
    public ShardReplica requireLocal(ShardId shard) {
        return local(shard)
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_NO_REPLICA, "node " + self + " has no usable replica of shard " + shard));
    }

    /** A node has just failed, so the others come first for a while. */
    public void failed(NodeId node) {
        long now = time.nanoTime();
        failedAtNanos.values().removeIf(at -> now - at >= FAILED_NANOS);
        failedAtNanos.put(node, now);
    }

    private boolean isCurrent(ShardReplica replica) {
        return replication.disk().takesEntries() && !replica.isBehind();
    }

    private boolean isSuspect(NodeId node) {
        Long at = failedAtNanos.get(node);
        return (at != null && time.nanoTime() - at < FAILED_NANOS) || !neighbours.reachable(node);
    }

    private long rttMicros(NodeId node) {
        return shards.node(node)
                .map(member -> neighbours.rttMicros(member.getRegion()))
                .orElse(Long.MAX_VALUE);
    }

    private record Ranked(NodeId node, boolean suspect, long rttMicros) {}
}
