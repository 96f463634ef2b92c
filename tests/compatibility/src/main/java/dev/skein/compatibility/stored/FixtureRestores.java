package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;

/**
 * Writes what backups and restores store at feature level 8: an erased user, an increment with only the changed
 * channels, and restored messages with offsets and with the id of a deleted one.
 */
record FixtureRestores(Fixture fixture, FixtureCluster cluster, SkeinClient client) {

    /** With a tag, the name of a restored namespace. */
    static final String RESTORED = "offsets-";

    /** After the namespace, the channel of the deleted message, which had serial 1. */
    static final String ROOM = ":room";

    static final String DELETED_ID = "regretted";

    /** After the namespace, the channel in which the erased user wrote the first message. */
    static final String MIXED = ":mixed";

    /** After the namespace, the channel of the last message before the first increment. */
    static final String LAST_OF_FIRST_INCREMENT = ":quiet-19";

    static final String SOURCE = "source";

    private static final String ERASED_USER = "gone";

    void writeToSnapshot() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(SOURCE)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setDedupWindowMs(Duration.ofDays(1).toMillis())
                .setChanges(true);
        cluster.first()
                .admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        awaitNamespace(SOURCE);
        send(ROOM, OutgoingMessage.of("too quick").withMessageId(DELETED_ID));
        send(MIXED, OutgoingMessage.of("to be erased").withUser(ERASED_USER));
        send(MIXED, OutgoingMessage.of("stays").withUser("ada"));
        // Enough for an entry with block checksums, and for an increment that leaves channels out.
        for (int i = 0; i < 20; i++) {
            send(":quiet-" + i, OutgoingMessage.of(("line " + i + " ").repeat(40)));
        }
        backUp();
        client.deletions().delete(Deletion.of(SOURCE + ROOM, 1)).join();
        send(ROOM, OutgoingMessage.of("on second thoughts"));
        client.erasure()
                .eraseUser(ERASED_USER, "", Duration.ofMinutes(2), step -> {})
                .join();
        backUp();
        restore(FixtureGroups.EARLY);
    }

    void writeToLog() {
        restore(FixtureGroups.LATE);
    }

    private void backUp() {
        Backups.of(client)
                .create(
                        fixture.deltaBackup(),
                        BackupOptions.defaults().withNamespace(SOURCE).withKeys(true));
    }

    private void restore(String tag) {
        Backups.of(client)
                .restore(
                        fixture.deltaBackup(),
                        RestoreOptions.defaults().withNewName(RESTORED + tag).withKeys(false));
        awaitNamespace(RESTORED + tag);
    }

    private void send(String channel, OutgoingMessage message) {
        client.publish(SOURCE + channel, message).join();
    }

    private void awaitNamespace(String name) {
        eventually(() -> FixtureTraffic.shardOf(cluster.first(), name + ROOM));
        cluster.awaitLeaders();
    }
}
