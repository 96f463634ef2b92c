package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.locate.NamespaceFacts.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /**
     * The local replica, then reachable nodes by round trip, then the others. Moving replicas come after those that
     * keep their role, and a lagging local replica comes last.
     */
    public List<NodeId> of(ShardId shard) {
        return withLocal(shard, remote(shard, moving(shard)), 0);
    }

    /**
     * The order for following new messages. A replica receives no entries while it changes its role, and none after it
     * has left, so a moving local replica also comes after those that keep their role.
     */
    public List<NodeId> toFollow(ShardId shard) {
        Predicate<NodeId> moving = moving(shard);
        List<Ranked> remote = remote(shard, moving);
        long steady = remote.stream().filter(Ranked::isSteady).count();
        return withLocal(shard, remote, moving.test(self) ? (int) steady : 0);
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

    private List<NodeId> withLocal(ShardId shard, List<Ranked> remote, int rank) {
        List<NodeId> nodes = remote.stream().map(Ranked::node).collect(Collectors.toCollection(ArrayList::new));
        local(shard).ifPresent(replica -> nodes.add(isCurrent(replica) ? rank : nodes.size(), self));
        return nodes;
    }

    /** Includes a leader that is no longer placed: while all replicas are replaced, none of the placed ones serves. */
    private List<Ranked> remote(ShardId shard, Predicate<NodeId> moving) {
        List<NodeId> placed = shards.replicas(shard);
        Optional<NodeId> leader = neighbours.leaderOf(shard).filter(node -> !placed.isEmpty());
        // A gateway has no Raft link that would reveal a follower that is cut off, so among equals it takes the leader.
        Optional<NodeId> preferred = shards.node(self).isEmpty() ? leader : Optional.empty();
        return Stream.concat(placed.stream(), leader.stream())
                .distinct()
                .filter(node -> !node.equals(self))
                .map(node ->
                        new Ranked(node, isSuspect(node), !placed.contains(node) || moving.test(node), rttMicros(node)))
                .sorted(Comparator.comparing(Ranked::suspect)
                        .thenComparing(Ranked::moving)
                        .thenComparingLong(Ranked::rttMicros)
                        .thenComparing(ranked -> !preferred.equals(Optional.of(ranked.node()))))
                .toList();
    }

    /** Whether a node's role in the Raft group differs from its placement. Only a node with a replica can tell. */
    private Predicate<NodeId> moving(ShardId shard) {
        Optional<ReplicaReport> known = replication.replica(shard).map(ShardReplica::report);
        if (known.isEmpty()) {
            return node -> false;
        }
        ReplicaReport group = known.get();
        Placement placed = shards.placement(shard);
        return node -> !(placed.voters().contains(node) && group.voters().contains(node))
                && !(placed.learners().contains(node) && group.learners().contains(node));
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

    private record Ranked(NodeId node, boolean suspect, boolean moving, long rttMicros) {
        boolean isSteady() {
            return !suspect && !moving;
        }
    }
}
