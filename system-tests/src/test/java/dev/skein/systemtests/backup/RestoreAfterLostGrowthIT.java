package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.client.RoomChange.add;
import static dev.skein.client.RoomChange.ban;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.change;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.connect;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.markRead;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.publish;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.users;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.client.Deletion;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.Retention;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.recovery.RecoveryRequest;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A forced recovery loses namespaces that had copied more, or less, than the backup has of their predecessors. */
class RestoreAfterLostGrowthIT {

    @TempDir
    Path backup;

    @TempDir
    Path forGrowth;

    @Test
    void bansHoldAndNothingElseIsLost(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            Instant beforeNewChannel;
            try (SkeinClient client = connect(cluster, survivor)) {
                beforeNewChannel = fill(client);
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                replaceNamespaces(client, beforeNewChannel);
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

    private Instant fill(SkeinClient client) {
        create(client, NamespaceSpec.named("rooms").withChanges().withParticipants());
        create(client, NamespaceSpec.builder("marks").preset(Preset.CHAT).build());
        create(
                client,
                NamespaceSpec.named("idle")
                        .withRetention(Retention.unlimited().withForgetChannelsAfter(Duration.ofSeconds(1))));
        change(client, "rooms:reused", RoomChange.create(), add("eve"));
        change(client, "rooms:deleted", RoomChange.create(), add("eve"));
        publish(client, "marks:a", "1");
        publish(client, "marks:a", "2");
        markRead(client, 1);
        publish(client, "idle:purged", "secret");
        List.of("1", "2").forEach(text -> publish(client, "idle:early", text));
        List.of("1", "2", "3").forEach(text -> publish(client, "idle:late", text));
        Instant beforeNewChannel = SingleNodeBackups.moment();
        publish(client, "idle:new", "never copied");
        Backups.of(client).create(backup, BackupOptions.defaults());
        return beforeNewChannel;
    }

    private void replaceNamespaces(SkeinClient client, Instant beforeNewChannel) {
        change(client, "rooms:reused", ban("eve"));
        publish(client, "rooms:deleted", "newer than the backup");
        // The control group needs a new leader.
        eventually(() -> await(client.admin()
                .alterNamespace(NamespaceChange.of("default")
                        .withRetention(Retention.unlimited().withMessagesPerChannel(9)))));
        Backups.of(client).create(forGrowth, BackupOptions.defaults());
        replace(client, "rooms", RestoreOptions.defaults().withShards(2));
        replace(client, "marks", RestoreOptions.defaults().withShards(2));
        replace(client, "idle", RestoreOptions.defaults().withUntil(beforeNewChannel));

        change(client, "rooms:deleted", ban("eve"));
        await(client.deletions().delete(Deletion.of("rooms:deleted", 4)));
        markRead(client, 2);
        await(client.deletions().delete(Deletion.purgeBefore("idle:purged", 2)));
        forgetAndReuse(client, "idle:early", 2);
        Backups.of(client).create(backup, BackupOptions.defaults());
        forgetAndReuse(client, "idle:late", 3);
        Backups.of(client).create(backup, BackupOptions.defaults());
    }

    /** A channel without messages is at the highest forgotten serial, so each call needs a higher one. */
    private static void forgetAndReuse(SkeinClient client, String channel, long lastSerial) {
        await(client.deletions().delete(Deletion.purgeBefore(channel, lastSerial + 1)));
        eventually(
                Duration.ofMinutes(1),
                () -> assertEquals(
                        lastSerial,
                        client.blocking().describeChannel("idle:unused").lastSerial()));
        publish(client, channel, "used again");
    }

    private void checkRestores(SkeinClient client, Instant beforeLoss) {
        assertEquals(
                3,
                publish(client, "rooms:reused", "takes the serial of the ban").serial());
        Backups.of(client).create(backup, BackupOptions.defaults());

        restore(client, "rooms", beforeLoss);
        restore(client, "marks", beforeLoss);
        RestoreReport idle = restore(client, "idle", beforeLoss);

        assertEquals(List.of("ann"), users(client, "old-rooms:reused"));
        assertEquals(List.of("ann"), users(client, "old-rooms:deleted"));
        assertEquals("1 2 ", texts(client, "old-marks:a"));
        assertEquals("never copied", texts(client, "old-idle:new"));
        assertEquals("RETENTION", texts(client, "old-idle:purged"));
        assertEquals("RETENTION RETENTION", texts(client, "old-idle:early"));
        assertEquals("RETENTION RETENTION RETENTION", texts(client, "old-idle:late"));
        assertTrue(
                idle.notes().toString().matches(".*may have forgotten[^(]*\\(3 in idle:early, idle:purged\\).*"),
                idle::toString);
    }

    private static void create(SkeinClient client, NamespaceSpec spec) {
        await(client.admin().createNamespace(spec.withShards(1)));
    }

    private void replace(SkeinClient client, String name, RestoreOptions options) {
        long epoch = client.blocking().describeChannel(name + ":a").epoch();
        await(client.admin().deleteNamespace(name, epoch));
        Backups.of(client).restore(forGrowth, options.withNamespace(name));
    }

    private RestoreReport restore(SkeinClient client, String name, Instant until) {
        RestoreOptions options = RestoreOptions.defaults().withNamespace(name).withUntil(until);
        return Backups.of(client).restore(backup, options.withNewName("old-" + name));
    }
}
