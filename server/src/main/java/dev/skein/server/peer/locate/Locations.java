package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.Replication;
import java.util.Optional;

/** What a node knows about where shards, their leaders and their replicas are. A node has one. Thread-safe. */
public final class Locations {
    private final NodeId self;
    private final Replication replication;
    private final Neighbours neighbours;
    private final ShardMap shards = new ShardMap();
    private final LeaderDirectory leaders;
    private final ReplicaOrder replicas;

    /** Listeners to the control state that are added later see an up-to-date {@link #shards}. */
    public Locations(NodeId self, Replication replication, Neighbours neighbours, TimeSource time) {
        this.self = self;
        this.replication = replication;
        this.neighbours = neighbours;
        this.leaders = new LeaderDirectory(self, replication, neighbours, shards, time);
        this.replicas = new ReplicaOrder(self, replication, neighbours, shards, time);
        replication.onControl(shards::update);
    }

    public NodeId self() {
        return self;
    }

    public Neighbours neighbours() {
        return neighbours;
    }

    public ShardMap shards() {
        return shards;
    }

    public LeaderDirectory leaders() {
        return leaders;
    }

    public ReplicaOrder replicas() {
        return replicas;
    }

    /** By the local replica of the control group, or else by gossip. */
    public Optional<NodeId> controlLeader() {
        return replication
                .controlLeader()
                .or(() -> neighbours.leaderOf(replication.controlReport().shard()));
    }
}
