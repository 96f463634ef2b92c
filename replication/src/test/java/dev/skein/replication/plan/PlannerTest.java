package dev.skein.replication.plan;

import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_REGION;
import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_ZONE;
import static dev.skein.replication.plan.SimulatedCluster.copies;
import static dev.skein.replication.plan.SimulatedCluster.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.replication.plan.Move.Cause;
import dev.skein.replication.plan.NodeCondition.Health;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PlannerTest {

    private static final long GIB = 1L << 30;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "us", "eu", "ap");

    @Test
    void aNewNodeTakesItsShareOfReplicasAndLeadersWithTheFewestMoves() {
        chat();
        cluster.add("us", "a");

        List<Move> moves = cluster.settleInSteps(2);

        assertEquals(List.of(12L, 12L, 12L, 12L), cluster.in("us", cluster.replicas()));
        assertEquals(List.of(6L, 6L, 6L, 6L), cluster.in("us", cluster.leaders()));
        assertEquals(12, copies(moves));
    }

    @Test
    void zonesOutweighBalance() {
        cluster.create(spec("chat", 24, SURVIVAL_GOAL_ZONE, "us"));
        cluster.add("us", "a");

        assertEquals(12, copies(cluster.settle()));
        assertEquals(List.of(12L, 24L, 24L, 12L), cluster.in("us", cluster.replicas()));
        assertEquals(List.of(6L, 6L, 6L, 6L), cluster.in("us", cluster.leaders()));
    }

    @Test
    void onlyADeadNodesReplicasAreReplaced() {
        chat();
        cluster.health.put("us-1", Health.UNREACHABLE);
        assertEquals(List.of(), cluster.settle());

        cluster.health.put("us-1", Health.DEAD);
        List<Move> moves = cluster.settle();

        assertEquals(16, copies(moves));
        assertEquals(Cause.DEAD_NODE, moves.get(0).cause());
        assertEquals(List.of(0L, 24L, 24L), cluster.in("us", cluster.replicas()));
    }

    @Test
    void aLostRegionMovesNothing() {
        chat();
        cluster.add("sa", "a");
        cluster.settle();
        List.of("us-1", "us-2", "us-3").forEach(node -> cluster.health.put(node, Health.DEAD));

        assertEquals(new Plan(List.of(), List.of()), cluster.plan());
    }

    @Test
    void aDeadNodeWithoutASuccessorIsAnObstacle() {
        cluster.create(spec("chat", 1, SURVIVAL_GOAL_ZONE, "us"));
        cluster.add("us", "b");
        cluster.settle();
        cluster.health.put("us-1", Health.DEAD);

        String reason = "survivalGoal: ZONE in us (expected: nodes in 3 zones of the home region, found 2)";
        assertEquals(
                new Plan(List.of(), List.of(new Plan.Obstacle(new ShardId("chat", 0), "us-1", reason))),
                cluster.plan());
    }

    @Test
    void aShardWithoutAQuorumStays() {
        cluster.create(spec("chat", 1, SURVIVAL_GOAL_ZONE, "us"));
        cluster.add("us", "a");
        cluster.add("us", "b");
        List.of("us-1", "us-2").forEach(node -> cluster.health.put(node, Health.DEAD));

        assertEquals(List.of(), cluster.plan().moves());
        assertEquals(
                "reachable voters: 1 (expected: a majority)",
                cluster.plan().obstacles().get(0).reason());
    }

    @Test
    void aNewRegionGetsLearnersWhichVoteWhenAnotherRegionLeaves() {
        chat();
        List.of("a", "b", "c").forEach(zone -> cluster.add("sa", zone));
        assertEquals(24, copies(cluster.settle()));
        assertEquals(List.of(8L, 8L, 8L), cluster.in("sa", cluster.replicas()));

        cluster.state.addAllLeaving(List.of("us-1", "us-2", "us-3"));
        cluster.state.getNamespacesBuilder(0).getSpecBuilder().setHomeRegion("eu");

        assertEquals(24, copies(cluster.settle()));
        assertEquals(List.of(0L, 0L, 0L), cluster.in("us", cluster.replicas()));
    }

    @Test
    void withThreeRegionsAHomeFollowsItsPublishersWithoutACopy() {
        cluster.create(spec("chat", 24, SURVIVAL_GOAL_REGION, "us").setAutoHome(true));
        for (int shard = 0; shard < 24; shard++) {
            cluster.homes.put(new ShardId("chat", shard), new ShardHome("ap", "us"));
        }

        List<Move> moves = cluster.settle();

        assertEquals(0, copies(moves));
        assertEquals(Set.of(Cause.PUBLISHERS), moves.stream().map(Move::cause).collect(Collectors.toSet()));
        assertEquals(List.of(8L, 8L, 8L), cluster.in("ap", cluster.leaders()));
    }

    @Test
    void theHomeAndItsQuorumRegionGetAMajority() {
        List.of("a", "b").forEach(zone -> cluster.add("sa", zone));
        cluster.create(spec("chat", 1, SURVIVAL_GOAL_REGION, "us").setAutoHome(true));
        cluster.homes.put(new ShardId("chat", 0), new ShardHome("sa", "ap"));

        cluster.settle();

        List<String> near = cluster.placements().get(0).getVotersList().stream()
                .filter(node -> node.startsWith("sa") || node.startsWith("ap"))
                .toList();
        assertEquals(3, near.size());
    }

    @Test
    void aHomeOutsideTheNamespacesRegionsIsIgnored() {
        cluster.create(
                spec("chat", 1, SURVIVAL_GOAL_ZONE, "eu").setAutoHome(true).addRegions("eu"));
        cluster.homes.put(new ShardId("chat", 0), new ShardHome("us", ""));

        assertEquals(List.of(), cluster.settle());
    }

    @Test
    void largeReplicasAreExchangedForSmallOnes() {
        chat();
        for (ShardPlacement shard : cluster.placements()) {
            cluster.sizes.put(
                    new ShardId("chat", shard.getShard()), shard.getVotersList().contains("ap-1") ? 10 * GIB : GIB);
        }

        cluster.settle();

        assertEquals(List.of(8L, 8L, 8L), cluster.in("ap", cluster.replicas()));
        assertTrue(Collections.max(cluster.in("ap", cluster.bytes())) <= 35 * GIB, () -> "" + cluster.bytes());
    }

    @Test
    void aSmallDiskIsRelievedAndNotFilledAgain() {
        chat();
        cluster.placements().forEach(shard -> cluster.sizes.put(new ShardId("chat", shard.getShard()), 10 * GIB));
        cluster.capacities.put("ap-1", 82 * GIB);

        assertEquals(1, copies(cluster.settle()));
        assertEquals(70 * GIB, cluster.bytes().get("ap-1"));
    }

    @Test
    void aReplicaBudgetIsKept() {
        chat();
        cluster.add("ap", "a");
        cluster.state.getNodesBuilder(9).setReplicasMax(2);

        assertEquals(2, copies(cluster.settle()));
    }

    @Test
    void aNamespaceIsSpreadOverAllNodesWhileOneIsStillEmpty() {
        chat();
        cluster.add("us", "d");
        cluster.create(spec("news", 24, SURVIVAL_GOAL_REGION, "us"));

        assertEquals(List.of(28L, 28L, 28L, 12L), cluster.in("us", cluster.replicas()));
    }

    private void chat() {
        cluster.create(spec("chat", 24, SURVIVAL_GOAL_REGION, "us"));
    }
}
