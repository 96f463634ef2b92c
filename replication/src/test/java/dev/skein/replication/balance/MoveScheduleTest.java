package dev.skein.replication.balance;

import static dev.skein.proto.admin.v1.BalancerState.BALANCER_STATE_BALANCED;
import static dev.skein.proto.admin.v1.BalancerState.BALANCER_STATE_WAITING;
import static dev.skein.replication.balance.ModelCluster.SHARDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AbsentNode;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.MovePhase;
import dev.skein.proto.admin.v1.ShardMove;
import dev.skein.proto.replication.v1.LoadReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MoveScheduleTest {

    private final ModelCluster cluster = new ModelCluster();

    @Test
    void aBalancedClusterGetsNoMove() {
        assertEquals(BALANCER_STATE_BALANCED, cluster.work(100).getState());
        assertEquals(List.of(), cluster.started);
    }

    @Test
    void aNewNodeGetsItsShareWithinTheLimitAndWithTheFewestMoves() {
        cluster.add("us-b");
        assertEquals(BALANCER_STATE_WAITING, cluster.idle(4).getState());
        assertEquals(List.of(), cluster.started);

        BalancerStatus busy = cluster.idle(60);
        assertEquals(8, cluster.started.size());
        assertEquals(8, busy.getMovesRunning());
        assertEquals(4, busy.getMovesPending());
        ShardMove move = busy.getMoves(0);
        assertEquals(List.of("us-a"), move.getFromList());
        assertEquals(List.of("us-b"), move.getToList());
        assertEquals(MovePhase.MOVE_PHASE_COPYING, move.getPhase());
        assertEquals(1_000, move.getBytesTotal());

        assertEquals(BALANCER_STATE_BALANCED, cluster.work(10).getState());
        assertEquals(SHARDS / 2, cluster.votesOn("us-b"));
        assertEquals(SHARDS / 2, cluster.started.size());
    }

    @Test
    void aNewControlLeaderCountsTheMovesOfItsPredecessor() {
        cluster.add("us-b");
        cluster.idle(10);
        cluster.changeControlLeader();
        assertEquals(8, cluster.idle(20).getMovesRunning());
        assertEquals(8, cluster.started.size());

        cluster.work(10);
        assertEquals(SHARDS / 2, cluster.started.size());
    }

    @Test
    void anAlterationGrowsToFiveVotersWithinTheLimitAlsoDuringAPause() {
        cluster.state.getBalancerBuilder().setPaused(true).setMovesMax(2);
        cluster.add("us-b");
        cluster.add("eu-b");
        var chat = cluster.state.getNamespacesBuilder(0);
        chat.getSpecBuilder().clearVoters().setHomeRegion("eu");
        chat.getPlacementsBuilderList().forEach(shard -> shard.setMoveRequested(true));

        cluster.idle(2);
        cluster.changeControlLeader();
        assertEquals(SHARDS - 2, cluster.idle(20).getMovesPending());
        assertEquals(2, cluster.started.size());

        assertEquals(0, cluster.work(40).getMovesPending());
        assertEquals(SHARDS, cluster.started.size());
        assertEquals(2 * SHARDS, cluster.votesOn("us-b") + cluster.votesOn("eu-b"));
    }

    @Test
    void aPauseStopsEverythingButRemovals() {
        cluster.state.getBalancerBuilder().setPaused(true);
        cluster.add("eu-b");
        cluster.work(20);
        assertEquals(List.of(), cluster.started);

        cluster.state.addLeaving("eu-a");
        cluster.changed();
        cluster.work(20);
        assertEquals(SHARDS, cluster.votesOn("eu-b"));
    }

    @Test
    void aDeadNodeIsReplacedAfterTenMinutesAndNotBefore() {
        balanceWith("eu-b");
        cluster.stop("eu-a");
        assertFalse(cluster.work(599).getAbsent(0).getDead());
        assertEquals(List.of(), cluster.started);

        assertTrue(cluster.work(10).getAbsent(0).getDead());
        assertEquals(SHARDS, cluster.votesOn("eu-b"));
    }

    @Test
    void aLostRegionMovesNothing() {
        balanceWith("eu-b");
        balanceWith("ap-b");
        cluster.stop("eu-a");
        cluster.stop("eu-b");
        BalancerStatus status = cluster.work(700);
        assertEquals(List.of(), cluster.started);
        assertEquals(2, status.getAbsentCount());
        assertTrue(status.getAbsentList().stream().allMatch(AbsentNode::getRegionLost));
    }

    @Test
    void aNodeThatAnyPeerReachesIsNotDead() {
        balanceWith("eu-b");
        cluster.state.getBalancerBuilder().setPaused(true);
        cluster.stop("eu-a");
        cluster.idle(601);
        Map<String, LoadReport> reports = cluster.reports();
        assertEquals(Set.of("eu-a"), new Survey(cluster.state.build(), reports).dead());

        reports.put("ap-a", reports.get("ap-a").toBuilder().clearSilentMs().build());
        assertEquals(Set.of(), new Survey(cluster.state.build(), reports).dead());
    }

    @Test
    void oneMissedReportDoesNotAffectThePlacementOfNewNamespaces() {
        cluster.stop("eu-a");
        cluster.idle(1);
        assertEquals(
                Set.of(),
                new Survey(cluster.state.build(), cluster.reports())
                        .confirmedLoad()
                        .down());
        cluster.idle(1);
        assertEquals(
                Set.of("eu-a"),
                new Survey(cluster.state.build(), cluster.reports())
                        .confirmedLoad()
                        .down());
    }

    @Test
    void shardsWithAnUnreachableVoterAreNotRebalanced() {
        cluster.stop("ap-a");
        cluster.add("us-b");
        assertEquals("waiting for ap-a to return", cluster.work(30).getDetail());
        assertEquals(List.of(), cluster.started);

        cluster.start("ap-a");
        cluster.work(30);
        assertEquals(SHARDS / 2, cluster.votesOn("us-b"));
    }

    @Test
    void aMoveWhoseTargetDiesGetsAnotherTarget() {
        cluster.add("us-b");
        cluster.idle(10);
        cluster.stop("us-b");
        BalancerStatus blocked = cluster.work(25);
        assertEquals(MovePhase.MOVE_PHASE_BLOCKED, blocked.getMoves(0).getPhase());
        assertEquals(8, cluster.started.size());

        assertEquals(0, cluster.work(15).getMovesRunning());
        assertEquals(SHARDS, cluster.votesOn("us-a"));
        assertEquals(16, cluster.started.size());
    }

    private void balanceWith(String node) {
        cluster.add(node);
        assertEquals(BALANCER_STATE_BALANCED, cluster.work(20).getState());
        cluster.started.clear();
    }
}
