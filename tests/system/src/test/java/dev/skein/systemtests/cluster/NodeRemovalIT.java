package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Admin;
import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.ListRegionsRequest;
import dev.skein.proto.admin.v1.Region;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.RemoveRegionResponse;
import dev.skein.proto.admin.v1.TopologyGrpc;
import dev.skein.server.runtime.startup.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster becomes smaller again: a node leaves for good, and takes nothing with it. */
@ExtendWith(EvidenceOnFailure.class)
@Tag("slow")
class NodeRemovalIT {

    private static final List<String> ROOMS =
            IntStream.range(0, 16).mapToObj(number -> "room-" + number).toList();

    @TempDir
    private Path directory;

    @Test
    void whatANodeHeldStaysWhenItIsRemoved() throws IOException {
        try (RunningCluster cluster = aCluster()
                        .withRegions("us")
                        .withZones(4)
                        .withSurvivalGoal("ZONE")
                        .withShards(4)
                        .start(directory);
                SkeinClient client = SkeinClient.builder()
                        .endpoints(cluster.endpoints("us"))
                        .publishTimeout(Duration.ofSeconds(20))
                        .build()) {
            publishEverywhere(client);
            Admin admin = client.admin();

            var oneMove = ConfigureBalancerRequest.newBuilder().setMovesMax(1).build();
            new OperatorCalls(client).call(BalancerGrpc.getConfigureBalancerMethod(), oneMove);
            assertTrue(admin.removeNode("us-d").join().shardsLeft() > 0, "it holds replicas");
            AtomicBoolean drainedEarly = new AtomicBoolean();
            eventually(Duration.ofSeconds(90), () -> {
                drainedEarly.compareAndSet(false, drainsWithReplicas(cluster, admin, "us-d"));
                assertTrue(admin.removeNode("us-d").join().removed());
            });
            assertFalse(drainedEarly.get(), "it keeps its sessions until its replicas have moved");

            cluster.crash(List.of("us-d"));
            publishEverywhere(client);
            ROOMS.forEach(room -> assertEquals(
                    List.of(1L, 2L),
                    client.history(HistoryQuery.oldestFirst(room)).join().messages().stream()
                            .map(message -> message.serial())
                            .toList()));
            eventually(() -> assertTrue(cluster.status().getNamespaces(0).getGoalMet()));

            StartException removed = assertThrows(StartException.class, () -> cluster.start(List.of("us-d")));
            assertTrue(removed.getMessage().contains("was removed from the cluster"), removed::getMessage);
        }
    }

    @Test
    void theFirstRegionLeavesWithItsControlVoteAndTheNextIsRefused() throws IOException {
        try (RunningCluster cluster = aCluster()
                        .withRegions("us", "eu", "ap", "sa")
                        .withZones(1)
                        .withSurvivalGoal("REGION")
                        .withShards(2)
                        .start(directory);
                SkeinClient client = SkeinClient.builder()
                        .endpoints(cluster.endpoints("eu"))
                        .publishTimeout(Duration.ofSeconds(20))
                        .build()) {
            publishEverywhere(client);
            OperatorCalls calls = new OperatorCalls(client);
            AddRegionRequest add = AddRegionRequest.newBuilder().setName("af").build();
            eventually(() -> calls.call(TopologyGrpc.getAddRegionMethod(), add));

            removeRegion(calls, "us", "ap");

            eventually(() -> assertEquals(
                    List.of("eu", "ap", "sa", "af"),
                    regions(calls).stream().map(Region::getName).toList()));
            assertTrue(removeRegion(calls, "us", "").getRemoved());
            cluster.crash(List.of("us-a"));
            publishEverywhere(client);
            assertEquals(List.of("default"), regions(calls).get(1).getHomeOfList());
            assertEquals(
                    2,
                    client.history(HistoryQuery.oldestFirst(ROOMS.get(0)))
                            .join()
                            .messages()
                            .size());

            SkeinException refused = assertThrows(SkeinException.class, () -> removeRegion(calls, "eu", ""));
            assertEquals(Reason.UNSAFE_CHANGE, refused.reason(), refused::getMessage);
            assertTrue(regions(calls).stream().noneMatch(Region::getLeaving));
        }
    }

    private static List<Region> regions(OperatorCalls calls) {
        return calls.call(TopologyGrpc.getListRegionsMethod(), ListRegionsRequest.getDefaultInstance())
                .getRegionsList();
    }

    private static RemoveRegionResponse removeRegion(OperatorCalls calls, String region, String home) {
        var request = RemoveRegionRequest.newBuilder().setName(region).setHomeRegion(home);
        return calls.call(TopologyGrpc.getRemoveRegionMethod(), request.build());
    }

    private static boolean drainsWithReplicas(RunningCluster cluster, Admin admin, String node) {
        boolean drains = cluster.status().getNodesList().stream()
                .anyMatch(each -> each.getNode().equals(node) && each.getDraining());
        return drains
                && admin.namespaces().join().get(0).placements().stream()
                        .anyMatch(placement -> placement.voters().contains(node));
    }

    private static void publishEverywhere(SkeinClient client) {
        ROOMS.forEach(room -> client.publish(room, OutgoingMessage.of("here")).join());
    }
}
