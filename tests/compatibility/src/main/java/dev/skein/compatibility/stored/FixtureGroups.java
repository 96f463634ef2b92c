package dev.skein.compatibility.stored;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.client.Delivery;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.Groups;
import dev.skein.client.groups.Webhook;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.client.v1.MessageBody;
import java.time.Duration;
import java.util.List;

/**
 * Writes the data of feature level 6: consumer groups that are behind a failure, have a dead letter or an unreported
 * loss, or were reset or deleted, and a webhook.
 */
final class FixtureGroups {

    /** The namespace of the groups. It retains five messages of each channel. */
    static final String WORK = "work";

    /** A group that the fixture's backup holds. */
    static final String BACKED_UP = "editors";

    /** The groups whose names begin so are in snapshots; the others are in the logs only. */
    static final String EARLY = "early";

    static final String LATE = "late";

    /** Ends the name of a group that has lost the serials 1 to 3 of one channel. */
    static final String BEHIND = "-behind";

    /** The fixture's configuration allows it. The webhook is paused, so nothing is sent there. */
    static final String WEBHOOK_URL = "http://127.0.0.1:10877/";

    /** The text of a message that workers reject. */
    static final String FAILS = "fails";

    private final FixtureCluster cluster;
    private final FixtureNode node;
    private final SkeinClient client;
    private final Groups groups;

    FixtureGroups(FixtureCluster cluster, SkeinClient client) {
        this.cluster = cluster;
        this.node = cluster.first();
        this.client = client;
        this.groups = client.groups();
    }

    /** To be called before the snapshots, once {@link FixtureRemovals#EDITED} exists. */
    void writeToSnapshot() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(WORK)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setRetention(Retention.newBuilder().setMessagesPerChannel(5));
        node.admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(node, WORK + ":jobs"));
        cluster.awaitLeaders();
        create(GroupSpec.of(BACKED_UP, FixtureRemovals.EDITED + ":*"));
        write(EARLY);
    }

    /** To be called after them. */
    void writeToLog() {
        write(LATE);
    }

    private void write(String tag) {
        String jobs = WORK + ":" + tag + ".jobs.";
        publish(jobs + "a", "one", FAILS, "three");
        publish(jobs + "b", "one", "two");
        consume(GroupSpec.of(tag + "-ordered", jobs + "*").withLease(Duration.ofMinutes(1)), List.of(2L, 1L, 0L));
        consume(GroupSpec.of(tag + "-unordered", jobs + "*").unordered(), List.of(1L, 1L, 0L));
        consume(GroupSpec.of(tag + "-dead", jobs + "*").withDeadLetters(WORK + ":dead", 1), List.of(0L, 0L, 1L));
        consume(GroupSpec.of(tag + "-deleted", jobs + "*"), List.of(2L, 1L, 0L));
        groups.delete(tag + "-deleted").join();
        consume(GroupSpec.of(tag + "-reset", jobs + "*"), List.of(2L, 1L, 0L));
        groups.reset(tag + "-reset", GroupStart.earliest()).join();
        awaitLag(tag + "-reset", List.of(5L, 0L, 0L));

        GroupSpec webhook = GroupSpec.of(tag + "-webhook", jobs + "b").withWebhook(Webhook.to(WEBHOOK_URL + tag));
        groups.createPaused(webhook, GroupStart.earliest()).join();
        awaitLag(webhook.name(), List.of(2L, 0L, 0L));

        create(GroupSpec.of(tag + BEHIND, WORK + ":" + tag + ".busy"));
        awaitLag(tag + BEHIND, List.of(0L, 0L, 0L));
        publish(WORK + ":" + tag + ".busy", "1", "2", "3", "4", "5", "6", "7", "8");
    }

    private void create(GroupSpec spec) {
        groups.create(spec, GroupStart.earliest()).join();
    }

    void consume(GroupSpec spec, List<Long> lag) {
        create(spec);
        Worker worker = client.consume(spec.name(), 1, FixtureGroups::handle);
        try (worker) {
            awaitLag(spec.name(), lag);
        }
    }

    private static void handle(Delivery delivery) {
        if (delivery.message().text().equals(FAILS)) {
            delivery.reject(Duration.ofDays(1)).join();
        }
    }

    /** @param expected unacknowledged messages, messages that wait for a retry, and dead letters */
    void awaitLag(String group, List<Long> expected) {
        eventually(() -> {
            GroupStatus.Lag lag = groups.describe(group).join().lag();
            if (lag.estimated()
                    || lag.inFlight() > 0
                    || !expected.equals(List.of(lag.messages(), lag.retrying(), lag.deadLetters()))) {
                throw new AssertionError("lag of " + group + ": " + lag + " (expected: " + expected + ")");
            }
        });
    }

    void publish(String channel, String... texts) {
        for (String text : texts) {
            MessageBody.Builder body = MessageBody.newBuilder().setPayload(copyFromUtf8(text));
            node.publish(FixtureTraffic.section(channel, body).build());
        }
    }
}
