package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectPublishingIT {

    private static final int CHANNELS = 30;

    /** In the order of publishing: one for each channel, round after round. */
    private final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();

    @Test
    void nothingIsForwardedAndALeadersCrashKeepsTheOrder(@TempDir Path directory) throws IOException {
        try (RunningCluster cluster =
                        aCluster().withRegions("us").withZones(3).withShards(6).start(directory);
                SkeinClient client = SkeinClient.builder()
                        .endpoints(cluster.endpoints())
                        .publishToLeaders(true)
                        .build()) {
            eventually(() -> {
                long before = forwarded(cluster);
                publishRound(client);
                client.flush().join();
                assertEquals(before, forwarded(cluster));
            });

            String attached = client.stats().node().orElseThrow();
            List<String> other = cluster.nodes().stream()
                    .filter(node -> !node.equals(attached))
                    .limit(1)
                    .toList();
            publishRound(client);
            cluster.crash(other);
            publishRound(client);

            for (int i = 0; i < receipts.size(); i++) {
                assertEquals(i / CHANNELS + 1, receipts.get(i).join().serial());
            }
        }
    }

    private void publishRound(SkeinClient client) {
        for (int channel = 0; channel < CHANNELS; channel++) {
            receipts.add(client.publish("room" + channel, OutgoingMessage.of("text")));
        }
    }

    private static long forwarded(RunningCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.server(node)
                        .metrics()
                        .meter("publish.forwarded")
                        .getCount())
                .sum();
    }
}
