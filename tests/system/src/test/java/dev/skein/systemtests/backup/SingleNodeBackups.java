package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Change;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Receipt;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** One node for all tests of a class, and a backup directory for each test. Each test has namespaces of its own. */
abstract class SingleNodeBackups {

    static final RestoreOptions RESTORE = RestoreOptions.defaults();

    static SkeinClient client;
    private static RunningCluster cluster;

    @TempDir
    Path backup;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = aCluster().withRegions("eu").withShards(1).start(data);
        client = SkeinClient.builder()
                .endpoints(cluster.server(cluster.nodes().get(0)).clientAddress())
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    static void createNamespace(NamespaceSpec spec) {
        await(client.admin().createNamespace(spec));
    }

    static Receipt publish(String channel, OutgoingMessage message) {
        return client.blocking().publish(channel, message);
    }

    static Receipt publish(String channel, String text) {
        return publish(channel, OutgoingMessage.of(text));
    }

    /** Returns the message's serial. */
    static long write(String channel, String user, String text) {
        return publish(channel, OutgoingMessage.of(text).withUser(user)).serial();
    }

    static void change(String channel, String user, Change change) {
        publish(channel, OutgoingMessage.ofChange(change).withUser(user));
    }

    /** In the name of ann. */
    static void changeRoom(String channel, RoomChange... changes) {
        for (RoomChange change : changes) {
            await(client.rooms().forUser("ann").change(channel, change));
        }
    }

    static List<FoldedMessage> folded(String channel) {
        return await(client.foldedHistory(FoldedQuery.newest(channel))).messages();
    }

    static List<String> users(ParticipantQuery query) {
        return await(client.rooms().participants(query)).participants().stream()
                .map(Participant::user)
                .toList();
    }

    /** A time after all that has happened, and before all that follows. */
    static Instant moment() {
        Instant time = Instant.now().plusMillis(5);
        eventually(() -> assertTrue(Instant.now().isAfter(time.plusMillis(5))));
        return time;
    }

    BackupReport.Namespace create(String namespace) {
        return Backups.of(client)
                .create(backup, BackupOptions.defaults().withNamespace(namespace))
                .namespaces()
                .get(0);
    }

    RestoreReport restore(RestoreOptions options) {
        return Backups.of(client).restore(backup, options);
    }
}
