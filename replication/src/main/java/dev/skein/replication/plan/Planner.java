package dev.skein.replication.plan;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the moves that bring a cluster to its policies and into balance.
 *
 * <p>First {@link Repair} makes the changes that are required. Then each region is balanced on its own, because the
 * survival goals and home regions decide how many replicas a region has: replica counts, then leader counts, then
 * bytes. The steps repeat until none of them changes anything, so a plan's result needs no further move.
 */
public final class Planner {

    /** The replica budget of a node that sets none: four namespaces of the largest size. */
    public static final int REPLICAS_DEFAULT = 4_096;

    /** A safeguard: each round lowers the imbalance, and two or three are usual. */
    private static final int ROUNDS_MAX = 32;

    private Planner() {}

    /** Plans all moves. Applying some of them and planning again continues the same work. */
    public static Plan plan(ControlState state, Conditions conditions) {
        Layout layout = new Layout(state, conditions);
        List<Plan.Obstacle> obstacles = settle(layout);
        return new Plan(layout.moves(), obstacles);
    }

    /**
     * Places a namespace that is not in the state yet. It is fitted to the cluster as it will be once it is balanced,
     * so that a node that has just joined does not get all of it.
     *
     * @param spec with its defaults filled in
     */
    public static Placed create(ControlState state, NamespaceSpec spec, Conditions conditions) {
        Layout layout = new Layout(state, conditions);
        settle(layout);
        List<PlannedShard> shards = new ArrayList<>();
        for (int number = 0; number < spec.getShards(); number++) {
            ShardPlacement nowhere =
                    ShardPlacement.newBuilder().setShard(number).build();
            shards.add(layout.add(spec, state.getNamespacesCount(), nowhere));
        }
        return place(layout, shards, true);
    }

    /** Places a namespace whose policy has just changed in the state. Only the moves that the policy needs are made. */
    public static Placed alter(ControlState state, String namespace, Conditions conditions) {
        Layout layout = new Layout(state, conditions);
        List<PlannedShard> shards = layout.shards.stream()
                .filter(shard -> shard.id.namespace().equals(namespace))
                .toList();
        return place(layout, shards, false);
    }

    /** The most replicas that may be placed on a node. */
    public static int replicasMax(NodeRecord node) {
        return node.getReplicasMax() > 0 ? node.getReplicasMax() : REPLICAS_DEFAULT;
    }

    private static List<Plan.Obstacle> settle(Layout layout) {
        Repair repair = new Repair(layout, false);
        layout.shards.forEach(repair::repair);
        for (PlannedRegion region : layout.regions) {
            List<PlannedNode> nodes = region.active();
            Leveller.level(new ReplicaLoad(nodes, true), nodes);
            boolean changed = nodes.size() > 1 && !region.isUnsettled();
            for (int round = 0; changed && round < ROUNDS_MAX; round++) {
                changed = Leveller.level(new ReplicaLoad(nodes, false), nodes);
                changed |= Leveller.level(new LeaderLoad(), nodes);
                changed |= LeaderLoad.swapReplicas(nodes, false);
                changed |= new DiskShares(nodes).balance();
            }
        }
        return repair.obstacles();
    }

    private static Placed place(Layout layout, List<PlannedShard> shards, boolean newShards) {
        layout.shards.forEach(shard -> shard.frozen = true);
        Repair repair = new Repair(layout, true);
        Optional<String> unmet = Optional.empty();
        for (PlannedShard shard : shards) {
            shard.frozen = false;
            Optional<String> problem = repair.repair(shard);
            unmet = unmet.or(() -> problem);
        }
        for (PlannedRegion region : layout.regions) {
            List<PlannedNode> nodes = region.active();
            Leveller.level(new ReplicaLoad(nodes, true), nodes);
            Leveller.level(new LeaderLoad(), nodes);
            if (newShards) {
                LeaderLoad.swapReplicas(nodes, true);
            }
        }
        return new Placed(shards.stream().map(PlannedShard::placement).toList(), unmet);
    }

    /**
     * The placements of one namespace.
     *
     * @param shards all of them in order, without birth configurations
     * @param unmetGoal why the nodes cannot meet the survival goal; the placements are then the best possible, and may
     *     have no voters
     */
    public record Placed(List<ShardPlacement> shards, Optional<String> unmetGoal) {}
}
