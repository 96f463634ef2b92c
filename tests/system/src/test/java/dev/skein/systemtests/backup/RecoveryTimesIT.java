package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.Recoveries.connect;
import static dev.skein.systemtests.backup.Recoveries.publish;
import static dev.skein.systemtests.backup.Recoveries.recover;
import static dev.skein.systemtests.backup.Recoveries.specOf;
import static dev.skein.systemtests.backup.Recoveries.without;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.EdgeClients;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Forced recoveries that the epochs and log times in a backup do not date. A restore needs their recorded times. */
@Tag("slow")
class RecoveryTimesIT {

    private static final EdgeOptions OPEN = EdgeOptions.defaults().withHistory(EdgeClients.ANYONE);
    private static final EdgeOptions CLOSED = EdgeOptions.defaults().withHistory(EdgeClients.NOBODY);
    private static final BackupOptions ROOMS = BackupOptions.defaults().withNamespace("rooms");

    @TempDir
    Path backup;

    @Test
    void onlyTheControlGroupIsForced(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(5).withShards(1).start(data)) {
            List<String> lost;
            try (SkeinClient client = connect(cluster, cluster.nodes())) {
                List<String> shard = create(client).placements().getFirst().voters();
                List<String> control =
                        voters(await(client.admin().status(false)).control());
                lost = List.of(
                        control.stream().filter(shard::contains).findFirst().orElseThrow(),
                        without(control, shard).getFirst());
            }
            List<String> survivors = without(cluster.nodes(), lost);
            survivors.forEach(node -> awaitMessage(cluster, node));
            awaitMessage(cluster, lost.getFirst());
            cluster.crash(survivors);
            try (SkeinClient client = connect(cluster, lost)) {
                restrict(client);
                Backups.of(client).create(backup, ROOMS.withAllowStale(true));
            }
            Instant beforeLoss = SingleNodeBackups.moment();
            cluster.crash(lost);
            cluster.start(survivors);
            try (SkeinClient client = connect(cluster, survivors)) {
                SkeinException stale = assertThrows(
                        SkeinException.class, () -> Backups.of(client).create(backup, ROOMS));
                assertEquals(Reason.READ_NOT_CONFIRMED, stale.reason(), stale::toString);

                RecoverResponse report = recover(client, lost);
                Instant afterRecovery = SingleNodeBackups.moment();
                Backups.of(client).create(backup, ROOMS);

                assertTrue(report.getShardsList().stream()
                        .noneMatch(shard -> shard.getNamespace().equals("rooms")));
                assertThrows(SkeinException.class, () -> restore(client, "refused", until(beforeLoss)));
                assertRestricted(client, beforeLoss);
                assertEquals(
                        OPEN, restore(client, "later", until(afterRecovery)).edge());
            }
        }
    }

    /** A backup copies four shards at a time, so the default namespace's keep the other one waiting. */
    @Test
    void anIncrementBeginsBeforeTheRecoveryAndCopiesAnIdleShardAfterIt(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(4).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                create(client);
            }
            awaitMessage(cluster, survivor.getFirst());
            cluster.crash(survivor);
            AtomicReference<Instant> beforeLoss = new AtomicReference<>();
            try (SkeinClient client = SkeinClient.builder()
                    .endpoints(cluster.endpoints())
                    .followRoutes(false)
                    .build()) {
                publish(client, "rooms:a", "lost");
                restrict(client);
                Backups.of(client).create(backup, BackupOptions.defaults());
                Backups.of(client).create(backup, BackupOptions.defaults().withProgress(_ -> {
                    if (beforeLoss.compareAndSet(null, SingleNodeBackups.moment())) {
                        cluster.crash(lost);
                        cluster.start(survivor);
                        try (SkeinClient operator = connect(cluster, survivor)) {
                            recover(operator, lost);
                        }
                    }
                }));
            }
            try (SkeinClient client = connect(cluster, survivor)) {
                checkBothHistories(client, beforeLoss.get());
            }
        }
    }

    private void checkBothHistories(SkeinClient client, Instant beforeLoss) {
        Instant afterRecovery = SingleNodeBackups.moment();
        Backups.of(client).create(backup, BackupOptions.defaults());

        assertRestricted(client, beforeLoss);
        assertEquals(OPEN, restore(client, "later", until(afterRecovery)).edge());
        assertEquals("private lost", texts(client, "earlier:a"));
        assertEquals("private", texts(client, "later:a"));

        BackupPruner.prune(backup, beforeLoss, _ -> {});
        restore(client, "pruned", until(beforeLoss).withUndoRemovals(true));
        assertEquals("private lost", texts(client, "pruned:a"));

        BackupPruner.prune(backup, afterRecovery, _ -> {});
        SkeinException pruned = assertThrows(
                SkeinException.class,
                () -> restore(client, "gone", until(beforeLoss).withUndoRemovals(true)));
        assertTrue(pruned.toString().contains("because the backup was pruned"), pruned::toString);
    }

    private static Namespace create(SkeinClient client) {
        Namespace created = await(client.admin()
                .createNamespace(NamespaceSpec.builder("rooms")
                        .shards(1)
                        .edge(OPEN)
                        .retention(Retention.unlimited().withMessagesPerChannel(5))
                        .build()));
        publish(client, "rooms:a", "private");
        return created;
    }

    private static void awaitMessage(RunningCluster cluster, String node) {
        try (SkeinClient client = connect(cluster, List.of(node))) {
            eventually(() -> assertEquals("private", texts(client, "rooms:a")));
        }
    }

    private static void restrict(SkeinClient client) {
        // The control group may need a new leader.
        eventually(() -> await(client.admin()
                .alterNamespace(NamespaceChange.of("rooms").withEdge(CLOSED).withRetention(Retention.unlimited()))));
        await(client.groups().create(GroupSpec.of("jobs", "rooms:a"), GroupStart.earliest()));
    }

    private void assertRestricted(SkeinClient client, Instant beforeLoss) {
        NamespaceSpec spec = restore(client, "earlier", until(beforeLoss).withUndoRemovals(true));

        assertEquals(CLOSED, spec.edge());
        assertEquals(Retention.unlimited(), spec.retention());
        assertEquals(
                "earlier:a",
                await(client.groups().describe("jobs")).group().spec().channels());
    }

    private static RestoreOptions until(Instant time) {
        return RestoreOptions.defaults().withNamespace("rooms").withUntil(time);
    }

    private NamespaceSpec restore(SkeinClient client, String name, RestoreOptions options) {
        Backups.of(client).restore(backup, options.withNewName(name));
        return specOf(client, name);
    }

    private static List<String> voters(ClusterStatus.Shard group) {
        return group.replicas().stream()
                .filter(ClusterStatus.Replica::voter)
                .map(ClusterStatus.Replica::node)
                .toList();
    }
}
