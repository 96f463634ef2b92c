package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.Recoveries.awaitControlLeader;
import static dev.skein.systemtests.backup.Recoveries.connect;
import static dev.skein.systemtests.backup.Recoveries.publish;
import static dev.skein.systemtests.backup.Recoveries.recover;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Deletion;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A survivor has missed changes that the backup has, and the cluster is recovered from it. */
class LostStateIT {

    @TempDir
    Path backup;

    @TempDir
    Path data;

    @Test
    @Tag("slow")
    void eachHistoryHasItsOwnNamespacesAndGroups() throws IOException {
        AtomicLong goneEpoch = new AtomicLong();
        loseChanges(
                client -> {
                    goneEpoch.set(create(client, NamespaceSpec.named("gone")).epoch());
                    await(client.groups().create(GroupSpec.of("old", "default:a"), GroupStart.earliest()));
                },
                client -> {
                    await(client.admin().deleteNamespace("gone", goneEpoch.get()));
                    await(client.groups().delete("old"));
                    create(client, NamespaceSpec.named("fresh"));
                    publish(client, "fresh:a", "lost");
                },
                (client, beforeLoss) -> {
                    create(client, NamespaceSpec.named("later"));
                    Backups.of(client).create(backup, BackupOptions.defaults());
                    checkNamespaces(client, beforeLoss);
                });
    }

    private void checkNamespaces(SkeinClient client, Instant beforeLoss) {
        deleteAll(client);
        RestoreReport undone =
                restore(client, RestoreOptions.defaults().withUntil(beforeLoss).withUndoRemovals(true));
        assertEquals(List.of("default", "fresh"), names(undone));
        assertEquals("lost", texts(client, "fresh:a"));
        assertEquals(List.of(), await(client.groups().list()));

        deleteAll(client);
        RestoreReport latest = restore(client, RestoreOptions.defaults());
        assertEquals(List.of("default", "gone", "later"), names(latest));
        assertEquals(
                "default:a",
                await(client.groups().describe("old")).group().spec().channels());
        assertNotes(latest, "fresh is left out");
    }

    @Test
    @Tag("slow")
    void theTimeInTheNoteRestoresWhatAllShardsLostAlsoAfterPruning() throws IOException {
        List<String> channels = IntStream.range(0, 8).mapToObj(i -> "wide:" + i).toList();
        loseChanges(
                client -> await(client.admin()
                        .createNamespace(NamespaceSpec.named("wide").withShards(2))),
                client -> channels.forEach(channel -> publish(client, channel, "lost")),
                (client, beforeLoss) -> {
                    publish(client, "wide:0", "new");
                    await(client.deletions().delete(Deletion.of("wide:0", 1)));
                    Backups.of(client).create(backup, BackupOptions.defaults());
                    BackupPruner.prune(backup, beforeLoss, _ -> {});
                    RestoreOptions wide = RestoreOptions.defaults().withNamespace("wide");
                    Matcher note = Pattern.compile("restore until (\\S+Z)")
                            .matcher(restore(client, wide.withNewName("latest"))
                                    .notes()
                                    .toString());
                    assertTrue(note.find());

                    RestoreReport report = restore(
                            client,
                            wide.withNewName("earlier")
                                    .withUntil(Instant.parse(note.group(1)))
                                    .withUndoRemovals(true));

                    assertEquals(channels.size(), report.namespaces().getFirst().messages());
                });
    }

    @Test
    void anOldMajorityCannotContinueTheBackup() throws IOException {
        try (RunningCluster cluster = start()) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                publish(client, "a", "one");
                cluster.crash(lost);
                recover(client, lost);
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(survivor);
            cluster.start(lost);
            try (SkeinClient client = connect(cluster, lost)) {
                publish(client, "a", "of the old majority");
                awaitControlLeader(client);

                BackupException refused = assertThrows(
                        BackupException.class, () -> Backups.of(client).create(backup, BackupOptions.defaults()));

                assertEquals(BackupException.Problem.OTHER_CLUSTER, refused.problem(), refused::toString);
            }
        }
    }

    /**
     * @param kept runs while all nodes are up
     * @param missed runs while the survivor is down, and an increment follows it
     * @param recovered runs after the recovery, and gets a time just before the loss
     */
    private void loseChanges(
            Consumer<SkeinClient> kept, Consumer<SkeinClient> missed, BiConsumer<SkeinClient, Instant> recovered)
            throws IOException {
        try (RunningCluster cluster = start()) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                kept.accept(client);
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                awaitControlLeader(client);
                missed.accept(client);
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(lost);
            cluster.start(survivor);
            try (SkeinClient client = connect(cluster, survivor)) {
                recover(client, lost);
                recovered.accept(client, beforeLoss);
            }
        }
    }

    private RunningCluster start() throws IOException {
        return aCluster().withRegions("eu").withZones(3).withShards(1).start(data);
    }

    private static Namespace create(SkeinClient client, NamespaceSpec spec) {
        return await(client.admin().createNamespace(spec.withShards(1)));
    }

    private static void deleteAll(SkeinClient client) {
        await(client.admin().namespaces())
                .forEach(
                        each -> await(client.admin().deleteNamespace(each.spec().name(), each.epoch())));
    }

    private RestoreReport restore(SkeinClient client, RestoreOptions options) {
        return Backups.of(client).restore(backup, options);
    }

    private static List<String> names(RestoreReport report) {
        return report.namespaces().stream().map(RestoreReport.Namespace::name).toList();
    }

    private static void assertNotes(RestoreReport report, String... notes) {
        assertTrue(Stream.of(notes).allMatch(report.notes().toString()::contains), report::toString);
    }
}
