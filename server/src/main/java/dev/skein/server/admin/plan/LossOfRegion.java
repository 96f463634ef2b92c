package dev.skein.server.admin.plan;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.PlanOutcome;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.RegionLoss;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.replication.control.LostNodes;
import dev.skein.replication.control.PlannedCommands;
import dev.skein.replication.control.SurvivorPlacement;
import dev.skein.replication.control.Topology;
import dev.skein.replication.plan.Plan;
import dev.skein.replication.plan.Planner;
import java.util.List;
import java.util.Set;

/** Forecasts the loss of a region: what stops, and what a forced recovery and the balancer would put on the survivors. */
final class LossOfRegion {

    private LossOfRegion() {}

    static RegionLoss forecast(Projection cluster, List<String> founding, PlanRequest request) {
        ControlState state = cluster.state();
        List<String> regions = Topology.regions(state, founding);
        String region = request.getLoseRegion();
        String home = request.getHomeRegion();
        Checks.check(regions.contains(region), "lose_region", region, "one of " + String.join(", ", regions));
        Checks.check(
                home.isEmpty() || (regions.contains(home) && !home.equals(region)),
                "home_region",
                home,
                "a surviving region");
        Set<String> lost = Set.copyOf(Topology.nodesIn(state, region));
        RegionLoss.Builder loss = RegionLoss.newBuilder().setRegion(region);
        cluster.placements().values().forEach(shard -> count(shard, lost, loss));
        if (lost.size() == state.getNodesCount()) {
            return loss.setRebuild(PlanOutcome.newBuilder().addProblems(Checks.text("surviving nodes", 0, "1 or more")))
                    .build();
        }
        ControlCommand recovery = SurvivorPlacement.attach(removal(state, lost, home), state, regions);
        SurvivorPlacement.describe(recovery, state, regions).stream()
                .filter(namespace -> namespace.getBelowGoal() || namespace.getClosed())
                .forEach(namespace -> loss.addBelowGoal(namespace.getName()));
        List<String> closed = recovery.getRemoveLostNodes().getClosedList();
        ControlState next = new PlannedCommands(state, founding, cluster.conditions()).after(recovery);
        Projection recovered = cluster.movedTo(without(closed, next));
        Plan plan = Planner.plan(recovered.state(), recovered.conditions());
        loss.setRebuild(Outcomes.between(cluster, recovered.after(plan.moves()), plan.obstacles()));
        if (!closed.isEmpty()) {
            loss.getRebuildBuilder().addProblems("no surviving region may store " + String.join(", ", closed));
        }
        return loss.build();
    }

    private static ControlState without(List<String> namespaces, ControlState state) {
        return state.toBuilder()
                .clearNamespaces()
                .addAllNamespaces(state.getNamespacesList().stream()
                        .filter(namespace ->
                                !namespaces.contains(namespace.getSpec().getName()))
                        .toList())
                .build();
    }

    private static void count(ShardPlacement shard, Set<String> lost, RegionLoss.Builder loss) {
        long left = shard.getVotersList().stream()
                .filter(voter -> !lost.contains(voter))
                .count();
        if (left <= shard.getVotersCount() / 2) {
            loss.setShardsWithoutQuorum(loss.getShardsWithoutQuorum() + 1);
        }
        if (lost.containsAll(Projection.members(shard))) {
            loss.setShardsWithoutReplica(loss.getShardsWithoutReplica() + 1);
        }
    }

    private static ControlCommand removal(ControlState state, Set<String> lost, String home) {
        RemoveLostNodes.Builder removal = RemoveLostNodes.newBuilder().setHomeRegion(home);
        for (NodeRecord node : state.getNodesList()) {
            if (lost.contains(node.getNode())) {
                removal.addNodes(LostNodes.fence(node.getNode(), node.getStorageIncarnation()));
            }
        }
        return ControlCommand.newBuilder().setRemoveLostNodes(removal).build();
    }
}
