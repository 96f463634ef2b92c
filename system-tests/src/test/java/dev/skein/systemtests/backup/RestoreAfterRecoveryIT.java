package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.backup.BackupOptions;
import dev.skein.client.backup.RestoreOptions;
import dev.skein.client.backup.RestoreReport;
import dev.skein.client.recovery.RecoveryRequest;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup has messages that a forced recovery lost, because the survivor was behind. */
class RestoreAfterRecoveryIT {

    @TempDir
    Path backup;

    @Test
    void theTimeChoosesTheHistoryAndLaterDeletionsStay(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                publish(client, "a", "kept");
                publish(client, "a", "private");
                publish(client, "c", "secret");
                publish(client, "d", "regretted");
                publish(client, "d", "last");
                assertEquals("kept private", texts(client, "a"));
                assertEquals("regretted last", texts(client, "d"));
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                publish(client, "a", "lost");
                publish(client, "b", "lost");
                await(client.deletions().delete(Deletion.of("c", 1)));
                await(client.backups().create(backup, BackupOptions.defaults()));
            }
            Instant beforeLoss = Instant.now();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                eventually(
                        Duration.ofMinutes(2),
                        () -> await(client.recovery().recover(RecoveryRequest.ofNodes(lost.toArray(String[]::new)))));
                checkRestores(client, beforeLoss);
            }
        }
    }

    private void checkRestores(SkeinClient client, Instant beforeLoss) {
        Instant afterLoss = publish(client, "a", "new").time();
        publish(client, "b", "reuses a lost serial");
        await(client.deletions().delete(Deletion.of("a", 2)));
        await(client.deletions().delete(Deletion.of("b", 1)));
        // The survivor may not have known that it was committed.
        await(client.deletions().delete(Deletion.of("d", 1)));
        await(client.backups().create(backup, BackupOptions.defaults()));

        restore(client, "earlier", beforeLoss, "before a forced recovery", "the same messages (1 in default:b)");
        restore(client, "later", afterLoss, "lost up to 2 backed-up messages", "has been done (1 in default:c)");

        assertEquals("kept DELETED lost", texts(client, "earlier:a"));
        assertEquals("lost", texts(client, "earlier:b"));
        assertEquals("DELETED", texts(client, "earlier:c"));
        assertEquals("DELETED last", texts(client, "earlier:d"));
        assertEquals("kept DELETED new", texts(client, "later:a"));
    }

    private void restore(SkeinClient client, String name, Instant until, String... notes) {
        RestoreReport report = await(client.backups()
                .restore(backup, RestoreOptions.defaults().withNewName(name).withUntil(until)));
        assertTrue(Stream.of(notes).allMatch(report.notes().toString()::contains), report::toString);
    }

    private static Receipt publish(SkeinClient client, String channel, String text) {
        return client.blocking().publish(channel, OutgoingMessage.of(text));
    }

    private static SkeinClient connect(RunningCluster cluster, List<String> nodes) {
        return SkeinClient.builder()
                .endpoints(cluster.server(nodes.get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }
}
