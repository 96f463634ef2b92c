package dev.skein.compatibility.stored;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.DeleteNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.client.v1.MessageBody;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Writes the data of feature level 4: gaps, keys, erased entries, a reused name and a restored namespace. */
final class FixtureRemovals {

    /** The namespace whose messages are deleted and replaced, and whose audit records are compared. */
    static final String EDITED = "edited";

    private static final String LIMITED = "limited";

    private final FixtureCluster cluster;
    private final FixtureNode node;
    private final SkeinClient client;
    private final Path backup;

    FixtureRemovals(FixtureCluster cluster, SkeinClient client, Path backup) {
        this.cluster = cluster;
        this.node = cluster.first();
        this.client = client;
        this.backup = backup;
    }

    /** Ends with an erasure, so snapshots cover all of this. */
    void writeErased() throws IOException {
        create(EDITED);
        edit(EDITED + ":first");
        create(LIMITED, Retention.newBuilder().setMessagesPerChannel(4).setBytesPerChannel(4_096));
        overwrite(LIMITED + ":first");
        create("reused");
        publish("reused:room", "", "of the deleted namespace");
        node.admin()
                .deleteNamespace(
                        DeleteNamespaceRequest.newBuilder().setName("reused").build());
        create("reused");
        publish("reused:room", "", "of the new namespace");
        restore("restored");
        if (!client.erasure()
                .awaitNamespace(EDITED, Duration.ofMinutes(2))
                .join()
                .erased()) {
            throw new IllegalStateException("the erasure did not finish");
        }
    }

    /** To be called after the last snapshot. */
    void writeToLog() throws IOException {
        publish(EDITED + ":first", "title", "third title");
        edit(EDITED + ":second");
        overwrite(LIMITED + ":second");
        restore("replayed");
    }

    /** The limit is exceeded only if superseded messages count, which depends on the feature level. */
    private void overwrite(String channel) {
        publish(channel, "quiet", "the only value");
        for (int i = 1; i <= 8; i++) {
            publish(channel, "busy", "value " + i);
        }
    }

    private void edit(String channel) {
        for (int i = 1; i <= 6; i++) {
            publish(channel, "", "line " + i);
        }
        publish(channel, "title", "first title");
        publish(channel, "author", "ada");
        publish(channel, "title", "second title");
        client.deletions().delete(Deletion.purgeBefore(channel, 3)).join();
        client.deletions()
                .delete(Deletion.of(channel, 5).withNotice(OutgoingMessage.of("deleted 5")))
                .join();
    }

    private void restore(String name) throws IOException {
        Backups.of(client)
                .create(backup, BackupOptions.defaults().withNamespace(EDITED).withKeys(true));
        Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNamespace(EDITED).withNewName(name));
        awaitNamespace(name);
        publish(name + ":first", "author", "bo");
    }

    private void create(String name) {
        create(name, Retention.newBuilder());
    }

    private void create(String name, Retention.Builder limits) {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(name)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setRetention(limits.setLatestPerKey(true));
        node.admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        awaitNamespace(name);
    }

    private void awaitNamespace(String name) {
        eventually(() -> FixtureTraffic.shardOf(node, name + ":room"));
        cluster.awaitLeaders();
    }

    private void publish(String channel, String key, String text) {
        MessageBody.Builder body = MessageBody.newBuilder().setKey(key).setPayload(copyFromUtf8(text));
        node.publish(FixtureTraffic.section(channel, body).build());
    }
}
