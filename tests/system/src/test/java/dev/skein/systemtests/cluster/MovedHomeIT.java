package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.admin.NamespaceChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A namespace moves to another region. The nodes that it leaves keep their replicas, and nobody tells those anything any more. */
@ExtendWith(EvidenceOnFailure.class)
class MovedHomeIT {

    @TempDir
    private Path directory;

    private final List<SkeinClient> clients = new ArrayList<>();
    private RunningCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = aCluster()
                .withRegions("us", "eu")
                .withZones(3)
                .withSurvivalGoal("ZONE")
                .withShards(1)
                .start(directory);
    }

    @AfterEach
    void stop() {
        clients.forEach(SkeinClient::close);
        cluster.close();
    }

    @Test
    void whoIsAttachedWhereAShardWasGoesOn() {
        List<Queue<Long>> seen = new ArrayList<>();
        for (String endpoint : cluster.endpoints("us")) {
            SkeinClient client = SkeinClient.builder()
                    .endpoints(endpoint)
                    .followRoutes(false)
                    .publishTimeout(Duration.ofSeconds(20))
                    .build();
            clients.add(client);
            Queue<Long> serials = new ConcurrentLinkedQueue<>();
            seen.add(serials);
            client.subscribe("room", SubscribeOptions.fromSerial(1), event -> {
                if (event instanceof Message message) {
                    serials.add(message.serial());
                }
            });
        }
        everybodyPublishes();
        long before = clients.size();
        eventually(() -> seen.forEach(serials -> assertEquals(before, serials.size())));

        clients.get(0)
                .admin()
                .alterNamespace(NamespaceChange.of("default").withHomeRegion("eu"))
                .join();
        eventually(() -> assertTrue(
                cluster.status().getNamespaces(0).getShardStatusList().stream()
                        .allMatch(shard -> shard.getLeader().startsWith("eu")),
                "led in eu"));
        everybodyPublishes();

        List<Long> all = LongStream.rangeClosed(1, 2L * clients.size()).boxed().toList();
        eventually(() -> seen.forEach(serials -> assertEquals(all, List.copyOf(serials))));
    }

    private void everybodyPublishes() {
        clients.forEach(
                client -> client.publish("room", OutgoingMessage.of("here")).join());
    }
}
