package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.Recoveries.connect;
import static dev.skein.systemtests.backup.Recoveries.createKey;
import static dev.skein.systemtests.backup.Recoveries.publish;
import static dev.skein.systemtests.backup.Recoveries.recover;
import static dev.skein.systemtests.backup.Recoveries.without;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import dev.skein.backup.BackupPruner;
import dev.skein.backup.Backups;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.PruneReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Deletion;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.AccessKey;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of a cluster that loses its disks, its home region, or its latest writes. */
class DisasterIT {

    private static final BackupOptions WITH_KEYS = BackupOptions.defaults().withKeys(true);

    @TempDir
    Path backup;

    @TempDir
    Path data;

    @Test
    void aRestoreAppliesTheRevocationsThatAnEarlyReleaseHadLost(@TempDir Path rebuilt, @TempDir Path next)
            throws IOException {
        try (RunningCluster cluster = aCluster().withRegions("eu").withShards(1).start(data);
                SkeinClient client = connect(cluster, cluster.nodes())) {
            await(client.admin().revokeKey(createKey(client)));
            Backups.of(client).create(backup, WITH_KEYS);
        }
        List<String> revoked = revokedKeys(backup);
        assertEquals(1, revoked.size());
        EarlierIncrements.addWithLostRevocations(backup);

        try (RunningCluster cluster = aCluster().withRegions("eu").withShards(1).start(rebuilt);
                SkeinClient client = connect(cluster, cluster.nodes())) {
            Backups.of(client)
                    .restore(
                            backup,
                            RestoreOptions.defaults().withNamespace("default").withNewName("copy"));
            Backups.of(client).create(next, WITH_KEYS);
        }

        assertEquals(revoked, revokedKeys(next));
    }

    private static List<String> revokedKeys(Path backup) {
        List<String> all = new ArrayList<>();
        BackupDirectory.open(new LocalStorage(backup))
                .lastIncrement()
                .readKeys(page -> page.getRevocationsList().forEach(each -> all.add(each.getKeyId())));
        return all;
    }

    @Test
    void aRebuiltClusterNeitherContinuesNorEmptiesTheBackup() throws IOException {
        try (RunningCluster cluster = aCluster().withRegions("eu").withShards(1).start(data)) {
            String kept;
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                publish(client, "a", "kept");
                kept = createKey(client);
                String revoked = createKey(client);
                Backups.of(client).create(backup, WITH_KEYS);
                await(client.admin().revokeKey(revoked));
                Backups.of(client).create(backup, WITH_KEYS);
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(cluster.nodes());
            MoreFiles.deleteRecursively(disk(cluster));
            cluster.start(cluster.nodes());
            cluster.awaitAllLed();
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                assertOtherCluster(() -> Backups.of(client).create(backup, WITH_KEYS));

                EarlierIncrements.addOfRebuiltCluster(
                        backup, await(client.admin().namespaces()));
                assertOtherCluster(this::prune);
                RestoreOptions keys =
                        RestoreOptions.defaults().withNamespace("default").withKeys(true);

                Backups.of(client).restore(backup, keys.withNewName("latest"));
                assertEquals(List.of(), await(client.admin().keys()));

                Backups.of(client)
                        .restore(
                                backup,
                                keys.withNewName("earlier")
                                        .withUntil(beforeLoss)
                                        .withUndoRemovals(true));
                assertEquals(
                        List.of(kept),
                        await(client.admin().keys()).stream().map(AccessKey::id).toList());
                assertEquals("kept", texts(client, "earlier:a"));

                // The rebuilt cluster's own namespace of that name is no copy of the lost one. A restore is.
                Backups.of(client).create(backup, WITH_KEYS);
                assertOtherCluster(this::prune);
                deleteDefault(client);
                Backups.of(client).restore(backup, keys.withUntil(beforeLoss).withUndoRemovals(true));
                Backups.of(client).create(backup, WITH_KEYS);
                prune();
                Backups.of(client).restore(backup, keys.withNewName("pruned"));
                assertEquals("kept", texts(client, "pruned:a"));
            }
        }
    }

    @Test
    void aClusterThatHasReplacedAllItsNamespacesContinuesTheBackup() throws IOException {
        try (RunningCluster cluster = aCluster().withRegions("eu").withShards(1).start(data);
                SkeinClient client = connect(cluster, cluster.nodes())) {
            publish(client, "a", "deleted");
            Backups.of(client).create(backup, BackupOptions.defaults());
            deleteDefault(client);
            await(client.admin().createNamespace(NamespaceSpec.named("other").withShards(1)));

            Backups.of(client).create(backup, BackupOptions.defaults());

            assertEquals(1, prune().messagesRemoved());
        }
    }

    /** The new messages lie before the backup's last index, or after it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShardWhoseDiskWasRolledBackIsRefused(boolean afterOtherEntries, @TempDir Path copy) throws IOException {
        try (RunningCluster cluster = aCluster().withRegions("eu").withShards(1).start(data)) {
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                publish(client, "a", "kept");
                cluster.crash(cluster.nodes());
                copyTree(disk(cluster), copy.resolve("disk"));
                cluster.start(cluster.nodes());
                List.of("old", "old").forEach(text -> publish(client, "a", text));
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(cluster.nodes());
            MoreFiles.deleteRecursively(disk(cluster));
            copyTree(copy.resolve("disk"), disk(cluster));
            cluster.start(cluster.nodes());
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                for (int i = 0; afterOtherEntries && i < 10; i++) {
                    await(client.deletions().delete(Deletion.of("a", 1)));
                }
                IntStream.range(0, 10).forEach(_ -> publish(client, "a", "new"));
                // The control group passes the backup's version too.
                IntStream.range(0, 10).forEach(_ -> createKey(client));

                BackupException refused = assertThrows(
                        BackupException.class, () -> Backups.of(client).create(backup, BackupOptions.defaults()));

                assertTrue(refused.getMessage().contains("rolled back"), refused::toString);
            }
        }
    }

    @Test
    void aRestoreReplacesAHomeRegionThatWasLost() throws IOException {
        try (RunningCluster cluster = aCluster().withShards(1).start(data);
                SkeinClient client = connect(cluster, cluster.nodes("eu"))) {
            publish(client, "a", "kept");
            Backups.of(client).create(backup, BackupOptions.defaults());
            List<String> lost = without(cluster.nodes(), cluster.nodes("eu"));
            cluster.crash(lost);
            recover(client, lost);

            RestoreReport report =
                    Backups.of(client).restore(backup, RestoreOptions.defaults().withNewName("copy"));

            assertEquals("kept", texts(client, "copy:a"));
            assertTrue(report.notes().toString().contains("copy has the home region eu"), report::toString);
        }
    }

    private static void deleteDefault(SkeinClient client) {
        await(client.admin()
                .deleteNamespace(
                        "default",
                        await(client.admin().previewDeleteNamespace("default"))
                                .namespace()
                                .epoch()));
    }

    private PruneReport prune() {
        return BackupPruner.prune(backup, SingleNodeBackups.moment(), _ -> {});
    }

    private static void assertOtherCluster(Executable command) {
        BackupException refused = assertThrows(BackupException.class, command);
        assertEquals(BackupException.Problem.OTHER_CLUSTER, refused.problem(), refused::toString);
    }

    private Path disk(RunningCluster cluster) {
        return data.resolve("data").resolve(cluster.nodes().getFirst());
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
