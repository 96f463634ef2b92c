package dev.skein.replication.control;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.List;

/**
 * Clusters that are too small for either survival goal, such as a single node. Stateless.
 */
public final class SmallCluster {

    private static final int VOTERS = 3;

    private SmallCluster() {}

    /** Whether a namespace, with its defaults filled in, may be created although the nodes cannot meet its goal. */
    public static boolean applies(NamespaceSpec spec, List<NodeRecord> nodes) {
        List<String> regions =
                nodes.stream().map(NodeRecord::getRegion).distinct().toList();
        int atHome = in(spec.getHomeRegion(), nodes).size();
        return regions.size() < VOTERS
                && regions.stream().allMatch(region -> zones(in(region, nodes)) < VOTERS)
                && spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE
                && atHome >= Math.max(1, spec.getVoters());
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
