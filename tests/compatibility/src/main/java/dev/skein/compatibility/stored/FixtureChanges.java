package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;
import java.util.List;

/** Writes a namespace with changes: every kind, a message from before the option, and changes that were removed. */
record FixtureChanges(FixtureCluster cluster, SkeinClient client) {
    static final List<String> USERS = List.of("ada", "bo");

    private static final String NAMESPACE = "changed";
    private static final String ROOM = NAMESPACE + ":room";

    void writeToSnapshot() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(NAMESPACE)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE);
        cluster.first()
                .admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(cluster.first(), ROOM));
        cluster.awaitLeaders();
        long old = client.publish(ROOM, OutgoingMessage.of("before the option"))
                .join()
                .serial();
        cluster.first()
                .admin()
                .alterNamespace(AlterNamespaceRequest.newBuilder()
                        .setName(NAMESPACE)
                        .setEnableChanges(true)
                        .build());
        eventually(() -> send("bo", OutgoingMessage.ofChange(Change.read(old))));
        converse();
    }

    void writeToLog() {
        long inSnapshot = client.foldedHistory(FoldedQuery.newest(ROOM))
                .join()
                .messages()
                .get(1)
                .serial();
        send("ada", OutgoingMessage.ofChange(Change.react(inSnapshot, "late")));
        converse();
    }

    private void converse() {
        long kept = send("ada", OutgoingMessage.of("draft").withTimeToLive(Duration.ofDays(20)));
        send("ada", OutgoingMessage.of("final").withChange(Change.edit(kept).ifVersion(kept)));
        send("ada", OutgoingMessage.of(", and more").withChange(Change.append(kept)));
        long undone = send(
                "bo",
                OutgoingMessage.of("moderated").withChange(Change.edit(kept).asModerator()));
        client.deletions().delete(Deletion.of(ROOM, undone)).join();
        USERS.forEach(user -> send(user, OutgoingMessage.ofChange(Change.react(kept, "👍"))));
        send("ada", OutgoingMessage.ofChange(Change.unreact(kept, "👍")));
        send("bo", OutgoingMessage.ofChange(Change.read(kept)));

        long deleted = send("bo", OutgoingMessage.of("regretted"));
        send("ada", OutgoingMessage.ofChange(Change.react(deleted, "?")));
        send("bo", OutgoingMessage.ofChange(Change.delete(deleted)));
        send("ada", OutgoingMessage.of("unread"));
    }

    private long send(String user, OutgoingMessage message) {
        return client.publish(ROOM, message.withUser(user)).join().serial();
    }
}
