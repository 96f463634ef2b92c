package dev.skein.replication.control;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NamespacePlacements;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Clusters that are too small for either survival goal, such as a single node. From feature level 5 on the planner
 * places their shards. Below it, a shard gets three voters in its home region, or one if the region has fewer than
 * three nodes, and a learner in every other region. Stateless.
 */
public final class SmallCluster {

    private static final int VOTERS = 3;

    private SmallCluster() {}

    /** Whether a namespace, with its defaults filled in, is placed by this class and not by {@link Placement}. */
    public static boolean applies(NamespaceSpec spec, List<NodeRecord> nodes) {
        List<String> regions =
                nodes.stream().map(NodeRecord::getRegion).distinct().toList();
        int atHome = in(spec.getHomeRegion(), nodes).size();
        return regions.size() < VOTERS
                && regions.stream().allMatch(region -> zones(in(region, nodes)) < VOTERS)
                && spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE
                && atHome >= Math.max(1, spec.getVoters());
    }

    /** Whether a namespace was placed by this class or by a recovery, and the nodes can now meet its goal. */
    public static boolean isOutgrown(Namespace namespace, List<NodeRecord> nodes) {
        return (isBelowGoal(namespace, nodes) && zones(in(namespace.getSpec().getHomeRegion(), nodes)) >= VOTERS)
                || (lacksRegions(namespace, nodes) && regions(nodes) >= VOTERS);
    }

    /** Whether a shard of a namespace with the goal REGION has voters in fewer than three regions. */
    static boolean lacksRegions(Namespace namespace, List<NodeRecord> nodes) {
        return namespace.getSpec().getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_REGION
                && namespace.getPlacementsList().stream().anyMatch(shard -> regions(voters(shard, nodes)) < VOTERS);
    }

    /** Whether a shard of a namespace with the goal ZONE is placed in fewer than three zones. */
    public static boolean isBelowGoal(Namespace namespace, List<NodeRecord> nodes) {
        return namespace.getSpec().getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE
                && namespace.getPlacementsList().stream().anyMatch(shard -> zones(voters(shard, nodes)) < VOTERS);
    }

    /** The command with placements if it creates a namespace that this class applies to; otherwise unchanged. */
    static ControlCommand fit(ControlCommand command, ControlState state, List<String> regionOrder) {
        if (!command.hasCreateNamespace() || FeatureGate.level(state) < FeatureLevel.BOUNDED_STATE) {
            return command;
        }
        List<NodeRecord> nodes = state.getNodesList();
        NamespaceSpec spec =
                NamespaceRules.complete(command.getCreateNamespace(), new Placement(nodes, regionOrder).regions());
        if (NamespaceRules.problem(spec) != null || !applies(spec, nodes)) {
            return command;
        }
        ControlCommand.Builder fitted = command.toBuilder();
        NamespacePlacements.Builder placements =
                fitted.getPlacementsBuilder().addNamespacesBuilder().setNamespace(spec.getName());
        for (int shard = 0; shard < spec.getShards(); shard++) {
            placements.addShards(place(shard, spec.getHomeRegion(), nodes));
        }
        return fitted.build();
    }

    private static ShardPlacement place(int shard, String home, List<NodeRecord> nodes) {
        ShardPlacement.Builder placed = ShardPlacement.newBuilder().setShard(shard);
        List<NodeRecord> atHome = in(home, nodes);
        // Single voters share one node: spreading them would make every node a single point of failure.
        boolean single = atHome.size() < VOTERS;
        for (int i = 0; i < (single ? 1 : VOTERS); i++) {
            NodeRecord voter = atHome.get(single ? 0 : (shard + i) % atHome.size());
            placed.addVoters(voter.getNode()).addBirthVoters(ShardPlacer.member(voter));
        }
        Set<String> served = new HashSet<>(Set.of(home));
        for (NodeRecord node : nodes) {
            if (served.add(node.getRegion())) {
                placed.addLearners(node.getNode()).addBirthLearners(ShardPlacer.member(node));
            }
        }
        return placed.build();
    }

    private static List<NodeRecord> in(String region, List<NodeRecord> nodes) {
        return nodes.stream().filter(node -> node.getRegion().equals(region)).toList();
    }

    private static List<NodeRecord> voters(ShardPlacement shard, List<NodeRecord> nodes) {
        return nodes.stream()
                .filter(node -> shard.getVotersList().contains(node.getNode()))
                .toList();
    }

    private static long zones(List<NodeRecord> nodes) {
        return nodes.stream()
                .map(node -> List.of(node.getRegion(), node.getZone()))
                .distinct()
                .count();
    }

    private static long regions(List<NodeRecord> nodes) {
        return nodes.stream().map(NodeRecord::getRegion).distinct().count();
    }
}
