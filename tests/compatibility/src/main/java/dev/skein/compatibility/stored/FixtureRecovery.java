package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes a second cluster, whose only survivor was recovered by force and lacks a message. Its backup has one increment
 * from before the loss, and one from after the recovery.
 */
final class FixtureRecovery {
    static final List<String> SURVIVOR = Fixture.NODES.subList(0, 1);
    static final String NAMESPACE = "chat";
    static final String CHANNEL = ":story";
    static final List<String> BEFORE = List.of("kept", "lost");
    static final List<String> AFTER = List.of("kept", "new");

    private static final List<String> LOST = Fixture.NODES.subList(1, 3);

    private FixtureRecovery() {}

    static void write(Fixture main) throws IOException {
        Fixture fixture = main.recovered();
        Files.createDirectory(fixture.directory());
        Files.copy(main.configuration(), fixture.configuration());
        Files.copy(main.rootKey(), fixture.rootKey());
        Files.copy(main.clock(), fixture.clock());
        try (FixtureCluster cluster = FixtureCluster.start(fixture);
                SkeinClient client = cluster.connect()) {
            cluster.awaitFeatureLevel();
            publish(client, "kept");
            texts(client, NAMESPACE);
        }
        try (FixtureCluster cluster = FixtureCluster.start(fixture, LOST);
                SkeinClient client = cluster.connect()) {
            publish(client, "lost");
            backUp(client, fixture);
        }
        try (FixtureCluster cluster = FixtureCluster.start(fixture, SURVIVOR);
                SkeinClient client = cluster.connect()) {
            RecoverRequest request =
                    RecoverRequest.newBuilder().addAllLostNodes(LOST).build();
            eventually(
                    Duration.ofMinutes(2),
                    () -> RecoveryGrpc.newBlockingStub(cluster.first().channel())
                            .withDeadlineAfter(2, TimeUnit.MINUTES)
                            .recover(request));
            cluster.awaitLeaders();
            publish(client, "new");
            backUp(client, fixture);
        }
    }

    static List<String> texts(SkeinClient client, String namespace) {
        return client.blocking().history(HistoryQuery.oldestFirst(namespace + CHANNEL)).messages().stream()
                .map(Message::text)
                .toList();
    }

    private static void publish(SkeinClient client, String text) {
        client.publish(NAMESPACE + CHANNEL, OutgoingMessage.of(text)).join();
    }

    private static void backUp(SkeinClient client, Fixture fixture) {
        BackupOptions options = BackupOptions.defaults().withNamespace(NAMESPACE);
        eventually(() -> Backups.of(client).create(fixture.backup(), options));
    }
}
