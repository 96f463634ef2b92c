package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupUpdate;
import dev.skein.client.groups.Webhook;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.DeleteNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Writes the data of feature level 7: progress restored by channel, dead letters that follow their originals, updated
 * groups, escaped patterns, a rotated webhook secret, sizes and expiry in the index, and an expiring revocation.
 */
record FixtureCombinations(Fixture fixture, FixtureCluster cluster, SkeinClient client, FixtureGroups groups) {

    /** With a tag, the name of the namespace. */
    static final String COMBINED = "combined-";

    /** After a tag, the group in the backup. Of its three messages, the first is stuck and the others are done. */
    static final String RESTORED = "-restored";

    /** After the namespace, a channel whose serial 2 has the only dead letter that is left in {@link #LETTERS}. */
    static final String ORIGINALS = ":größe/*";

    static final String LETTERS = ":letters";

    private static final Instant TOKEN_EXPIRY = Instant.parse("2026-02-01T00:00:00Z");

    /** To be called with one tag before the snapshots, and with another after them. */
    void write(String tag) {
        restoreProgress(tag);
        retractLetter(tag);
        limitReadableMessages(COMBINED + tag);
        client.groups()
                .update(tag + RESTORED, GroupUpdate.none().withLease(Duration.ofMinutes(2)))
                .join();
        Webhook rotated = Webhook.to(FixtureGroups.WEBHOOK_URL + tag).withSecret("whsec_" + "A".repeat(32));
        client.groups()
                .update(tag + "-webhook", GroupUpdate.none().withWebhook(rotated))
                .join();
        client.admin().revokeToken(tag + "-logout", TOKEN_EXPIRY).join();
    }

    private void restoreProgress(String tag) {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(tag)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setRetention(Retention.newBuilder().setLatestPerKey(true));
        cluster.first()
                .admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        awaitNamespace(tag);
        groups.publish(tag + ":jobs.a", FixtureGroups.FAILS, "done");
        groups.publish(tag + ":jobs.b", "done");
        groups.consume(GroupSpec.of(tag + RESTORED, tag + ":jobs.*").unordered(), List.of(1L, 1L, 0L));
        Backups.of(client)
                .create(fixture.groupBackup(), BackupOptions.defaults().withNamespace(tag));
        cluster.first()
                .admin()
                .deleteNamespace(
                        DeleteNamespaceRequest.newBuilder().setName(tag).build());
        Backups.of(client)
                .restore(
                        fixture.groupBackup(),
                        RestoreOptions.defaults().withNamespace(tag).withNewName(COMBINED + tag));
        awaitNamespace(COMBINED + tag);
        groups.awaitLag(tag + RESTORED, List.of(1L, 0L, 0L));
    }

    private void retractLetter(String tag) {
        String originals = COMBINED + tag + ORIGINALS;
        String letters = COMBINED + tag + LETTERS;
        groups.publish(originals, FixtureGroups.FAILS, FixtureGroups.FAILS);
        groups.consume(
                GroupSpec.of(tag + "-linked", originals.replace("*", "\\*")).withDeadLetters(letters, 1),
                List.of(0L, 0L, 2L));
        client.deletions().delete(Deletion.of(originals, 1)).join();
        awaitMessages(client, letters, 1);
    }

    private void limitReadableMessages(String namespace) {
        AlterNamespaceRequest.Builder alter = AlterNamespaceRequest.newBuilder().setName(namespace);
        alter.getRetentionChangeBuilder().setMessagesPerChannel(4).setBytesPerChannel(65_536);
        cluster.first().admin().alterNamespace(alter.build());
        List<OutgoingMessage> run = List.of(
                OutgoingMessage.of("short").withKey("busy"),
                OutgoingMessage.of("a longer one that expires").withTimeToLive(Duration.ofDays(20)),
                OutgoingMessage.of("the successor").withKey("busy"));
        client.blocking().publish(namespace + ":sizes", run, PublishOptions.defaults());
    }

    static void awaitMessages(SkeinClient client, String channel, int expected) {
        eventually(() -> {
            int found = client.blocking()
                    .history(HistoryQuery.oldestFirst(channel))
                    .messages()
                    .size();
            if (found != expected) {
                throw new AssertionError("messages of " + channel + ": " + found + " (expected: " + expected + ")");
            }
        });
    }

    private void awaitNamespace(String name) {
        eventually(() -> FixtureTraffic.shardOf(cluster.first(), name + ":room"));
        cluster.awaitLeaders();
    }
}
