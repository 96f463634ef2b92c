package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.connect;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.publish;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.backup.Backups;
import dev.skein.client.Deletion;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.recovery.RecoveryRequest;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A forced recovery sets a shard's log time back to the survivor's, where it stays until the next entry. */
class RestoreOfIdleShardIT {

    @TempDir
    Path backup;

    @Test
    void theTimeChoosesTheHistory(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                for (String name : List.of("plain", "grown")) {
                    await(client.admin()
                            .createNamespace(NamespaceSpec.named(name).withShards(1)));
                    publish(client, name + ":a", "first");
                }
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                publish(client, "plain:a", "lost");
                replaceAndDelete(client);
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeLoss = SingleNodeBackups.moment();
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

    private void replaceAndDelete(SkeinClient client) {
        long epoch = client.blocking().describeChannel("grown:a").epoch();
        // The control group needs a new leader.
        eventually(() -> await(client.admin().deleteNamespace("grown", epoch)));
        Backups.of(client).restore(backup, RestoreOptions.defaults().withNamespace("grown"));
        await(client.deletions().delete(Deletion.of("grown:a", 1)));
    }

    private void checkRestores(SkeinClient client, Instant beforeLoss) {
        Backups.of(client).create(backup, BackupOptions.defaults());
        Instant afterCopy = SingleNodeBackups.moment();
        Backups.of(client).create(backup, BackupOptions.defaults());

        RestoreOptions plain = RestoreOptions.defaults().withNamespace("plain");
        RestoreOptions grown = RestoreOptions.defaults().withNamespace("grown");
        assertEquals(
                List.of("first lost", "first lost", "first", "first", "first", "DELETED", "first"),
                List.of(
                        restore(client, "before", plain.withUntil(beforeLoss)),
                        restore(
                                client,
                                "before-undone",
                                plain.withUntil(beforeLoss).withUndoRemovals(true)),
                        restore(client, "after", plain.withUntil(afterCopy)),
                        restore(
                                client,
                                "after-undone",
                                plain.withUntil(afterCopy).withUndoRemovals(true)),
                        restore(client, "latest", plain),
                        restore(client, "grown-before", grown.withUntil(beforeLoss)),
                        restore(client, "grown-after", grown.withUntil(afterCopy))));
    }

    private String restore(SkeinClient client, String name, RestoreOptions options) {
        Backups.of(client).restore(backup, options.withNewName(name));
        return texts(client, name + ":a");
    }
}
