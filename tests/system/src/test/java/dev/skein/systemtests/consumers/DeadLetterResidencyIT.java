package dev.skein.systemtests.consumers;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.server.config.SkeinConfig;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeadLetterResidencyIT {

    @Test
    void aPayloadStaysInItsRegionsWhicheverNamespaceIsAltered(@TempDir Path directory) throws IOException {
        try (RunningCluster cluster = aCluster()
                        .withRegions("eu", "us")
                        .withZones(1)
                        .withShards(1)
                        .withNodeSetting("logSegmentBytes", "16MiB")
                        .start(directory);
                SkeinClient client = Letters.at(cluster).client()) {
            Letters letters = new Letters(client);
            for (String name : List.of("orders", "ops")) {
                letters.create(NamespaceSpec.named(name).withHomeRegion("eu").withRegions(List.of("eu")));
            }
            letters.publish(
                    "orders:a", OutgoingMessage.of("secret").withKey("secret").withHeader("h", "secret"));
            letters.reject("orders:a", "dead");
            letters.rejectAndDeleteGroup("orders:a", "ops:dead");

            assertEquals("{}", letters.texts("dead"));
            assertEquals("secret", letters.texts("ops:dead"));
            Path us = SkeinConfig.read(new ClusterDirectory(directory)
                            .config(cluster.nodes("us").get(0)))
                    .node()
                    .dataDirectory();
            eventually(() -> assertTrue(assertDoesNotThrow(() -> Letters.isOnDisk(us, "headers,payload"))));
            assertFalse(Letters.isOnDisk(us, "secret"));

            assertUnsafe(client, "ops", "eu", "us");
            alter(client, "orders", "eu", "us");
            alter(client, "ops", "eu", "us");
            assertUnsafe(client, "orders", "eu");
            await(client.deletions().delete(Deletion.purge("ops:dead")));

            // A namespace without a quorum holds up nothing that has no letters in it.
            letters.create(NamespaceSpec.named("unrelated").withHomeRegion("us"));
            letters.publish("unrelated:a", "x");
            cluster.crash(cluster.nodes("us"));
            alter(client, "orders", "eu");
        }
    }

    private static void assertUnsafe(SkeinClient client, String namespace, String... regions) {
        assertEquals(
                Reason.UNSAFE_CHANGE,
                assertThrows(SkeinException.class, () -> alter(client, namespace, regions))
                        .reason());
    }

    private static void alter(SkeinClient client, String namespace, String... regions) {
        await(client.admin().alterNamespace(NamespaceChange.of(namespace).withRegions(List.of(regions))));
    }
}
