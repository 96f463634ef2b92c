package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Admin;
import dev.skein.client.balancer.BalancerChange;
import dev.skein.client.topology.Region;
import dev.skein.client.topology.Regions;
import dev.skein.server.runtime.startup.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster becomes smaller again: a node leaves for good, and takes nothing with it. */
@ExtendWith(EvidenceOnFailure.class)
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

            client.balancer().configure(BalancerChange.none().withMovesMax(1)).join();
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
    @Tag("slow")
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
            Regions regions = client.regions();
            eventually(() -> regions.add("af").join());

            regions.remove("us", "ap").join();

            eventually(() -> assertEquals(
                    List.of("eu", "ap", "sa", "af"),
                    regions.list().join().stream().map(Region::name).toList()));
            assertTrue(regions.remove("us").join().removed());
            cluster.crash(List.of("us-a"));
            publishEverywhere(client);
            assertEquals(List.of("default"), regions.list().join().get(1).homeOf());
            assertEquals(
                    2,
                    client.history(HistoryQuery.oldestFirst(ROOMS.get(0)))
                            .join()
                            .messages()
                            .size());

            CompletionException refused = assertThrows(
                    CompletionException.class, () -> regions.remove("eu").join());
            assertEquals(Reason.UNSAFE_CHANGE, ((SkeinException) refused.getCause()).reason(), refused::getMessage);
            assertTrue(regions.list().join().stream().noneMatch(Region::leaving));
        }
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
