package dev.skein.server.admin.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AddedNode;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.NodeForecast;
import dev.skein.proto.admin.v1.PlanOutcome;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.RegionLoss;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.PlannedCommands;
import dev.skein.replication.plan.Conditions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Three regions of three nodes, and one namespace of 24 shards of 1 GiB each. */
final class DryRunTest {

    private static final long GIB = 1L << 30;
    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    private final NamespaceSpec.Builder chat = NamespaceSpec.newBuilder().setName("chat");
    private final PlanRequest.Builder request = PlanRequest.newBuilder();
    private long diskBytes = 100 * GIB;

    @Test
    void aBalancedClusterHasNothingToMove() {
        assertEquals(0, run().getChange().getShardsMoved());
    }

    @Test
    void aNewNodeGetsItsShare() {
        request.addAddNodes(node("us", "a"));

        PlanOutcome change = run().getChange();

        NodeForecast added = change.getNodes(9);
        assertEquals(12, change.getCopies());
        assertEquals(12 * GIB, change.getBytes());
        assertEquals(6, added.getAfter().getLeaders());
        assertEquals(88 * GIB, added.getFreeBytesAfter());
    }

    @Test
    void aRegionCanBeRemovedOnlyIfAnotherIsAdded() {
        request.addRemoveRegions("us");
        assertEquals(
                Reason.REASON_UNSAFE_CHANGE,
                assertThrows(ReplicationException.class, this::run).error().getReason());

        request.addAddNodes(node("sa", "a")).addAddNodes(node("sa", "b"));
        PlanOutcome change = run().getChange();

        assertEquals(48, change.getCopies());
        assertEquals(24, change.getLeaderChanges());
        assertEquals(0, change.getNodes(0).getAfter().getReplicas());
    }

    @Test
    void aRemovalIsRefusedIfTheOtherDisksAreTooSmall() {
        diskBytes = 25 * GIB;
        request.addRemoveNodes("us-a");

        String refusal =
                assertThrows(ReplicationException.class, this::run).error().getText();

        assertTrue(refusal.contains("a reachable node with room"), refusal);
    }

    @Test
    void theSurvivorsOfARegionHaveRoomOnlyOnLargeEnoughDisks() {
        chat.addRegions("us").addRegions("eu");
        request.setLoseRegion("us");

        RegionLoss loss = run().getLoss();
        assertEquals(24, loss.getShardsWithoutQuorum());
        assertEquals(0, loss.getShardsWithoutReplica());
        assertEquals(48 * GIB, loss.getRebuild().getBytes());
        assertEquals(List.of(), loss.getRebuild().getProblemsList());

        diskBytes = 25 * GIB;
        assertEquals(
                "bytes on node eu-a: " + 24 * GIB + " (expected: at most " + 20 * GIB + " on its disk)",
                run().getLoss().getRebuild().getProblems(0));
    }

    @Test
    void aNamespaceOfOneRegionIsLostWithIt() {
        chat.addRegions("eu");
        request.setLoseRegion("eu");

        RegionLoss loss = run().getLoss();

        assertEquals(24, loss.getShardsWithoutReplica());
        assertEquals(
                List.of("no surviving region may store chat"), loss.getRebuild().getProblemsList());
        assertEquals(0, loss.getRebuild().getCopies());
    }

    @Test
    void unknownNamesAreRefused() {
        request.setLoseRegion("mars");
        assertEquals(
                "lose_region: mars (expected: one of us, eu, ap)",
                assertThrows(IllegalArgumentException.class, this::run).getMessage());

        request.clear().addRemoveNodes("us-z");
        assertEquals(
                Reason.REASON_NOT_FOUND,
                assertThrows(ReplicationException.class, this::run).error().getReason());
    }

    private PlanResponse run() {
        ControlState.Builder empty = ControlState.newBuilder().setFeatureLevel(FeatureLevel.SERVED);
        for (String region : REGIONS) {
            for (String zone : List.of("a", "b", "c")) {
                empty.addNodesBuilder()
                        .setNode(region + "-" + zone)
                        .setRegion(region)
                        .setZone(zone);
            }
        }
        ControlState state = new PlannedCommands(empty.build(), REGIONS, Conditions.NONE)
                .after(ControlCommand.newBuilder().setCreateNamespace(chat).build());
        Map<ShardId, Long> sizes = new HashMap<>();
        Map<String, Long> used = new HashMap<>();
        state.getNamespaces(0).getPlacementsList().forEach(shard -> {
            sizes.put(new ShardId("chat", shard.getShard()), GIB);
            Projection.members(shard).forEach(node -> used.merge(node, GIB, Long::sum));
        });
        Map<String, ClusterLoad.Disk> disks = new HashMap<>();
        used.forEach((node, bytes) -> disks.put(node, new ClusterLoad.Disk(diskBytes, diskBytes - bytes, false)));
        return DryRun.run(request.build(), state, REGIONS, new ClusterLoad(sizes, disks, Set.of(), Set.of()));
    }

    private static AddedNode node(String region, String zone) {
        return AddedNode.newBuilder().setRegion(region).setZone(zone).build();
    }
}
