package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.core.FeatureLevel;
import dev.skein.core.FileTree;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.MessageBody;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters that were stopped below the served feature level, and start again with this build. */
@Tag("slow")
class UpgradeIT {

    @TempDir
    Path directory;

    @Test
    void aLostNodeHoldsTheFirstReleaseBackUntilItIsRemoved() throws IOException {
        checkLostNodes("format-1.zip", 2);
    }

    @ParameterizedTest
    @CsvSource({"format-1.zip, 1", "format-6-c790b26f.zip, 2", "format-7-2b80de5f.zip, 1"})
    void theSurvivorsOfEachReleaseServeAfterARecovery(String archive, int survivors) throws IOException {
        checkLostNodes(archive, survivors);
    }

    @Test
    void anEmptyNodeCanTakeThePlaceOfALostOne() throws IOException {
        Fixture fixture = Fixture.unpack(Path.of("fixtures", "format-1.zip"), directory);
        FileTree.delete(fixture.data("us-c"));

        try (FixtureCluster cluster = FixtureCluster.start(fixture)) {
            checkServes(fixture, cluster);
        }
    }

    /**
     * Release 0.2.0 wrote the archive on one node, which was held at level 6. The group {@code workers} has rejected
     * the messages {@code m1} to {@code m300} of {@code room}, and the first of them was then deleted.
     */
    @Test
    void moreThanAPageOfLettersFromLevel6FollowTheirOriginals() throws IOException {
        Fixture fixture = Fixture.unpack(Path.of("src/test/resources/level-6-dead-letters.zip"), directory);

        try (FixtureCluster cluster = FixtureCluster.start(fixture, List.of("us-a"));
                SkeinClient client = cluster.connect()) {
            eventually(() -> assertEquals(299, letters(client).size()));
            erase(client);
            client.groups().delete("workers").join();
            client.deletions().delete(Deletion.purgeBefore("room", 300)).join();
            erase(client);
            assertEquals(List.of("m300"), letters(client));
        }
    }

    private void checkLostNodes(String archive, int survivors) throws IOException {
        Fixture fixture = Fixture.unpack(Path.of("fixtures", archive), directory);
        List<String> lost = Fixture.NODES.subList(survivors, Fixture.NODES.size());

        try (FixtureCluster cluster = FixtureCluster.start(fixture, Fixture.NODES.subList(0, survivors))) {
            FixtureNode node = cluster.first();
            if (survivors > lost.size()) {
                eventually(() -> assertEquals(lost, belowServedLevel(node)));
                checkRefuses(node, "held back by us-c, which");
            } else {
                checkRefuses(node, "");
            }

            var _ = RecoveryGrpc.newBlockingStub(node.channel())
                    .withDeadlineAfter(2, TimeUnit.MINUTES)
                    .recover(RecoverRequest.newBuilder().addAllLostNodes(lost).build());

            checkServes(fixture, cluster);
        }
    }

    private static List<String> belowServedLevel(FixtureNode node) {
        return node.status().getNodesList().stream()
                .filter(each -> each.getFeatureLevel() < FeatureLevel.SERVED)
                .map(NodeStatus::getNode)
                .toList();
    }

    private static void checkRefuses(FixtureNode node, String cause) {
        assertEquals(ServingStatus.NOT_SERVING, health(node));
        List<Executable> calls = List.of(
                () -> node.publish(FixtureTraffic.section("chat:room", MessageBody.newBuilder())
                        .build()),
                () -> node.messaging()
                        .history(HistoryRequest.newBuilder()
                                .setChannel("chat:room")
                                .build()),
                () -> node.admin()
                        .createNamespace(CreateNamespaceRequest.newBuilder()
                                .setSpec(NamespaceSpec.newBuilder().setName("new"))
                                .build()));
        for (Executable call : calls) {
            eventually(() -> {
                StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
                assertEquals("REASON_STARTING", ObservedState.reason(refused));
                assertTrue(String.valueOf(refused.getMessage()).contains(cause), refused::getMessage);
            });
        }
    }

    /** A forced recovery gives shards new epochs, so only the messages are compared. */
    private static void checkServes(Fixture fixture, FixtureCluster cluster) throws IOException {
        FixtureNode node = cluster.first();
        List<String> keys = Files.readAllLines(fixture.keys());
        List<String> expected = messages(Files.readAllLines(fixture.state()));
        eventually(() -> assertEquals(ServingStatus.SERVING, health(node)));
        eventually(() -> assertEquals(expected, messages(ObservedState.of(node, keys))));
        assertEquals(FeatureLevel.SUPPORTED, node.status().getFeatureLevel());
        try (SkeinClient client = cluster.connect()) {
            assertTrue(client.publish("chat:upgraded", OutgoingMessage.of("new"))
                            .join()
                            .serial()
                    > 0);
        }
    }

    private static ServingStatus health(FixtureNode node) {
        return HealthGrpc.newBlockingStub(node.channel())
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    private static List<String> messages(List<String> state) {
        return state.stream().filter(line -> line.startsWith("message ")).toList();
    }

    private static void erase(SkeinClient client) {
        assertEquals(
                List.of(),
                client.erasure()
                        .awaitChannel("room", Duration.ofSeconds(90), _ -> {})
                        .join()
                        .pending());
    }

    private static List<String> letters(SkeinClient client) {
        return client.blocking().history(HistoryQuery.oldestFirst("dead").withLimit(1_000)).messages().stream()
                .map(Message::text)
                .toList();
    }
}
