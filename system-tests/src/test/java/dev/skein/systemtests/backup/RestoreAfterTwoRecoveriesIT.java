package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.client.RoomChange.add;
import static dev.skein.client.RoomChange.ban;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.RecoveryTimesIT.recover;
import static dev.skein.systemtests.backup.RecoveryTimesIT.specOf;
import static dev.skein.systemtests.backup.RecoveryTimesIT.voters;
import static dev.skein.systemtests.backup.RecoveryTimesIT.without;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.change;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.connect;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.publish;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.users;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.client.Deletion;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.EdgeClients;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.backup.BackupPruner;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After a first recovery, the namespace is replaced by a copy of the history before it. A second recovery loses that
 * copy, with its deletions and bans. The first survivor was restarted, so its history records no ancestor.
 */
@Tag("slow")
class RestoreAfterTwoRecoveriesIT {

    private static final EdgeOptions CLOSED = EdgeOptions.defaults().withHistory(EdgeClients.NOBODY);
    private static final BackupOptions ROOMS = BackupOptions.defaults().withNamespace("rooms");

    @TempDir
    Path backup;

    @Test
    void theCopysDeletionsAndBansApplyAlsoAfterPruning(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(5).withShards(1).start(data)) {
            List<String> voters;
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                fill(client);
                voters = await(client.admin().namespaces()).stream()
                        .filter(each -> each.spec().name().equals("rooms"))
                        .flatMap(each -> each.placements().getFirst().voters().stream())
                        .toList();
            }
            try (SkeinClient client = connect(cluster, voters.subList(0, 1))) {
                assertEquals("  purged", texts(client, "rooms:purged"));
            }
            List<String> left = without(cluster.nodes(), voters.subList(1, 3));
            cluster.crash(voters.subList(0, 1));
            try (SkeinClient client = connect(cluster, voters.subList(1, 3))) {
                publish(client, "rooms:a", "lost");
                Backups.of(client).create(backup, ROOMS);
            }
            Instant beforeFirstLoss = SingleNodeBackups.moment();
            cluster.crash(voters.subList(1, 3));
            cluster.start(voters.subList(0, 1));
            Instant afterFirstCopy = recoverAndPurge(cluster, left, voters.subList(1, 3));

            cluster.crash(left.subList(0, 1));
            try (SkeinClient client = connect(cluster, left.subList(1, 3))) {
                replace(client, beforeFirstLoss);
            }
            Instant beforeSecondLoss = SingleNodeBackups.moment();
            cluster.crash(left.subList(1, 3));
            cluster.start(left.subList(0, 1));
            try (SkeinClient client = connect(cluster, left)) {
                recover(client, left.subList(1, 3));
                Backups.of(client).create(backup, ROOMS);

                assertRemovalsApply(client, "whole", beforeSecondLoss);
                assertEquals(
                        1, BackupPruner.prune(backup, afterFirstCopy, _ -> {}).incrementsRemoved());
                assertRemovalsApply(client, "pruned", beforeSecondLoss);
            }
        }
    }

    private static void fill(SkeinClient client) {
        await(client.admin()
                .createNamespace(NamespaceSpec.named("rooms")
                        .withShards(1)
                        .withChanges()
                        .withParticipants()
                        .withEdge(EdgeOptions.defaults().withHistory(EdgeClients.USERS))));
        change(client, "rooms:a", RoomChange.create(), add("eve"));
        publish(client, "rooms:a", "secret");
        change(client, "rooms:purged", RoomChange.create(), add("eve"));
        publish(client, "rooms:purged", "purged");
    }

    private Instant recoverAndPurge(RunningCluster cluster, List<String> survivors, List<String> lost) {
        try (SkeinClient client = connect(cluster, survivors)) {
            recover(client, lost);
            await(client.deletions().delete(Deletion.purgeBefore("rooms:purged", 4)));
            assertEquals(4, publish(client, "rooms:a", "new").serial());
            eventually(Duration.ofMinutes(2), () -> {
                ClusterStatus status = await(client.admin().status(true));
                assertEquals(3, voters(status.control()).size());
                assertTrue(status.namespaces().stream().allMatch(ClusterStatus.NamespaceHealth::goalMet));
            });
            assertEquals("  secret new", texts(client, "rooms:a"));
            Backups.of(client).create(backup, ROOMS);
            return SingleNodeBackups.moment();
        }
    }

    private void replace(SkeinClient client, Instant beforeFirstLoss) {
        long epoch = Backups.of(client).create(backup, ROOMS)
                .namespaces()
                .getFirst()
                .epoch();
        // The control group may need a new leader.
        eventually(() -> await(client.admin().deleteNamespace("rooms", epoch)));
        Backups.of(client).restore(backup, until(beforeFirstLoss).withUndoRemovals(true));
        await(client.admin().alterNamespace(NamespaceChange.of("rooms").withEdge(CLOSED)));
        assertEquals("  secret lost", texts(client, "rooms:a"));
        await(client.deletions().delete(Deletion.of("rooms:a", 3)));
        await(client.deletions().delete(Deletion.of("rooms:a", 4)));
        change(client, "rooms:a", ban("eve"));
        change(client, "rooms:purged", ban("eve"));
        Backups.of(client).create(backup, ROOMS);
    }

    private void assertRemovalsApply(SkeinClient client, String name, Instant time) {
        RestoreReport report =
                Backups.of(client).restore(backup, until(time).withNewName(name));

        assertEquals("  DELETED new", texts(client, name + ":a"));
        assertEquals(List.of("ann"), users(client, name + ":a"));
        assertEquals(List.of("ann"), users(client, name + ":purged"));
        assertEquals(CLOSED, specOf(client, name).edge());
        assertFalse(report.notes().toString().contains("under the same name"), report::toString);
    }

    private static RestoreOptions until(Instant time) {
        return RestoreOptions.defaults().withNamespace("rooms").withUntil(time);
    }
}
