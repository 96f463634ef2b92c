package dev.skein.server.admin.plan;

import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NodeForecast;
import dev.skein.proto.admin.v1.NodeShare;
import dev.skein.proto.admin.v1.PlanOutcome;
import dev.skein.proto.admin.v1.PlannedMove;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.plan.NodeCondition;
import dev.skein.replication.plan.Plan;
import dev.skein.replication.plan.Planner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes the difference between two projections. */
final class Outcomes {

    /** Further moves are only counted, so that the response stays far below the largest gRPC message. */
    static final int MOVES_MAX = 1_000;

    private static final int PROBLEMS_MAX = 100;

    private Outcomes() {}

    /** @param before must contain every node of {@code after} */
    static PlanOutcome between(Projection before, Projection after, List<Plan.Obstacle> obstacles) {
        PlanOutcome.Builder outcome = PlanOutcome.newBuilder();
        Map<ShardId, ShardPlacement> planned = after.placements();
        before.placements()
                .forEach((shard, from) ->
                        addMove(outcome, shard, from, planned.getOrDefault(shard, from), before.bytes(shard)));
        List<String> problems = new ArrayList<>(describe(obstacles));
        Map<String, NodeShare> had = before.shares();
        Map<String, NodeShare> gets = after.shares();
        for (NodeRecord node : before.state().getNodesList()) {
            NodeCondition disk = after.conditions().node(node.getNode());
            NodeForecast forecast = NodeForecast.newBuilder()
                    .setNode(node.getNode())
                    .setRegion(node.getRegion())
                    .setZone(node.getZone())
                    .setBefore(Projection.share(had, node.getNode()))
                    .setAfter(Projection.share(gets, node.getNode()))
                    .setDiskBytes(disk.capacityBytes())
                    .setFreeBytesAfter(disk.capacityBytes() > 0 ? disk.freeBytes() : 0)
                    .build();
            outcome.addNodes(forecast);
            checkRoom(forecast, disk, Planner.replicasMax(node), problems);
        }
        return outcome.addAllProblems(problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX)))
                .build();
    }

    private static void addMove(
            PlanOutcome.Builder outcome, ShardId shard, ShardPlacement from, ShardPlacement to, long bytes) {
        if (from.getVotersList().equals(to.getVotersList())
                && from.getLearnersList().equals(to.getLearnersList())) {
            return;
        }
        List<String> added = without(to, from);
        boolean newLeader = !from.getVoters(0).equals(to.getVoters(0));
        outcome.setShardsMoved(outcome.getShardsMoved() + 1)
                .setCopies(outcome.getCopies() + added.size())
                .setBytes(outcome.getBytes() + added.size() * bytes)
                .setLeaderChanges(outcome.getLeaderChanges() + (newLeader ? 1 : 0));
        if (outcome.getMovesCount() < MOVES_MAX) {
            outcome.addMoves(PlannedMove.newBuilder()
                    .setNamespace(shard.namespace())
                    .setShard(shard.number())
                    .addAllAdded(added)
                    .addAllRemoved(without(from, to))
                    .setLeader(to.getVoters(0))
                    .setBytes(added.size() * bytes));
        }
    }

    /** Only growth is a problem: a node that is full already is not the change's doing. */
    private static void checkRoom(NodeForecast node, NodeCondition disk, int replicasMax, List<String> problems) {
        NodeShare before = node.getBefore();
        NodeShare after = node.getAfter();
        if (after.getReplicas() > Math.max(before.getReplicas(), replicasMax)) {
            problems.add(
                    Checks.text("replicas on node " + node.getNode(), after.getReplicas(), "at most " + replicasMax));
        }
        long limit = disk.bytesMax(after.getBytes());
        if (after.getBytes() > Math.max(before.getBytes(), limit)) {
            problems.add(Checks.text(
                    "bytes on node " + node.getNode(),
                    after.getBytes(),
                    "at most " + Math.max(0, limit) + " on its disk"));
        }
    }

    /** One sentence for all shards that are stuck on a node for the same reason. */
    private static List<String> describe(List<Plan.Obstacle> obstacles) {
        Map<List<String>, Long> shards = obstacles.stream()
                .collect(Collectors.groupingBy(
                        obstacle -> List.of(obstacle.node(), obstacle.reason()),
                        LinkedHashMap::new,
                        Collectors.counting()));
        return shards.entrySet().stream()
                .map(stuck -> stuck.getValue() + " replicas cannot leave "
                        + stuck.getKey().get(0) + ": " + stuck.getKey().get(1))
                .toList();
    }

    private static List<String> without(ShardPlacement these, ShardPlacement others) {
        List<String> nodes = new ArrayList<>(Projection.members(these));
        nodes.removeAll(Projection.members(others));
        return nodes;
    }
}
