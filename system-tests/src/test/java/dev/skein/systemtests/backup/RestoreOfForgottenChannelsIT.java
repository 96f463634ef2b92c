package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.connect;
import static dev.skein.systemtests.backup.RestoreAfterRecoveryIT.publish;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.client.Deletion;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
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

/** Channels are forgotten on either side of a forced recovery. Each namespace is one case. */
class RestoreOfForgottenChannelsIT {

    @TempDir
    Path backup;

    @Test
    void removedMessagesStayRemovedAndANoteNamesWhatIsInDoubt(@TempDir Path data) throws IOException {
        try (RunningCluster cluster =
                aCluster().withRegions("eu").withZones(3).withShards(1).start(data)) {
            List<String> survivor = cluster.nodes().subList(0, 1);
            List<String> lost = cluster.nodes().subList(1, 3);
            try (SkeinClient client = connect(cluster, survivor)) {
                Retention forgetting = Retention.unlimited().withForgetChannelsAfter(Duration.ofSeconds(1));
                for (String name : List.of("earlier", "later", "doubt")) {
                    await(client.admin()
                            .createNamespace(
                                    NamespaceSpec.named(name).withShards(1).withRetention(forgetting)));
                    publish(client, name + ":a", "secret");
                }
                await(client.admin()
                        .createNamespace(
                                NamespaceSpec.named("reused").withShards(1).withRetention(forgetting)));
                publish(client, "reused:other", "kept");
                Backups.of(client).create(backup, BackupOptions.defaults());
            }
            cluster.crash(survivor);
            try (SkeinClient client = connect(cluster, lost)) {
                publish(client, "later:lost", "lost");
                publish(client, "later:lost", "beyond the floor");
                publish(client, "doubt:lost", "lost");
                publish(client, "reused:a", "secret");
                Backups.of(client).create(backup, BackupOptions.defaults());
                forget(client, "earlier", "reused");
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

    private void checkRestores(SkeinClient client, Instant beforeLoss) {
        publish(client, "doubt:a", "newer than the lost message");
        assertEquals(1, publish(client, "reused:a", "new").serial());
        Instant afterLoss = SingleNodeBackups.moment();
        forget(client, "later", "doubt");
        Backups.of(client).create(backup, BackupOptions.defaults());

        RestoreOptions until = RestoreOptions.defaults().withUntil(beforeLoss);
        restore(client, "earlier", "earlier-then", until);
        restore(client, "later", "later-then", until);
        restore(client, "reused", "reused-then", until);
        restore(client, "reused", "reused-after", RestoreOptions.defaults().withUntil(afterLoss));
        String undone = restore(client, "doubt", "doubt-undone", until.withUndoRemovals(true));
        RestoreOptions undo = RestoreOptions.defaults().withUndoRemovals(true);
        String between = restore(client, "later", "later-between", undo.withUntil(afterLoss));

        assertTrue(texts(client, "earlier-then:a").matches("[A-Z]*"), () -> texts(client, "earlier-then:a"));
        for (String notes : List.of(
                restore(client, "earlier", "earlier-now", RestoreOptions.defaults()),
                restore(client, "earlier", "earlier-undone", undo.withUntil(SingleNodeBackups.moment())))) {
            assertTrue(notes.matches(".*got removed messages back[^(]*\\(1 in earlier:a\\).*"), notes);
        }
        assertEquals("secret", texts(client, "later-between:a"));
        assertFalse(between.contains("leaves out"), between);
        assertTrue(undone.matches(".*assumes that a forced recovery kept[^(]*\\([^)]*doubt:lost\\).*"), undone);
        assertEquals(2, publish(client, "reused-then:a", "next").serial());
        assertEquals("RETENTION next", texts(client, "reused-then:a"));
        assertEquals("new", texts(client, "reused-after:a"));
        assertEquals("RETENTION", texts(client, "later-then:a"));
        assertEquals("lost beyond the floor", texts(client, "later-then:lost"));
        assertEquals("lost", texts(client, "doubt-undone:lost"));
        assertFalse(undone.contains("leaves out"), undone);
        for (String notes : List.of(
                restore(client, "doubt", "doubt-then", until),
                restore(client, "doubt", "doubt-now", RestoreOptions.defaults()))) {
            assertTrue(notes.matches(".*may have forgotten[^(]*\\(2 in doubt:a, doubt:lost\\).*"), notes);
        }
    }

    /** Purges the channel {@code a} of each namespace. An unused channel is at the highest forgotten serial. */
    private static void forget(SkeinClient client, String... namespaces) {
        for (String name : namespaces) {
            long last = client.blocking().describeChannel(name + ":a").lastSerial();
            await(client.deletions().delete(Deletion.purgeBefore(name + ":a", last + 1)));
        }
        Stream.of(namespaces)
                .forEach(name -> eventually(
                        Duration.ofMinutes(1),
                        () -> assertTrue(client.blocking()
                                        .describeChannel(name + ":unused")
                                        .lastSerial()
                                > 0)));
    }

    /** Returns the notes. */
    private String restore(SkeinClient client, String namespace, String newName, RestoreOptions options) {
        return Backups.of(client)
                        .restore(backup, options.withNamespace(namespace).withNewName(newName))
                .notes()
                .toString();
    }
}
