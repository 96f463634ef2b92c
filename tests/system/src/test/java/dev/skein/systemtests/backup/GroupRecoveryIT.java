package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import dev.skein.backup.Backups;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.groups.Group;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.GroupUpdate;
import dev.skein.client.groups.Webhook;
import dev.skein.core.RestoreLimits;
import dev.skein.systemtests.cluster.ForcedRecovery;
import dev.skein.systemtests.cluster.RunningCluster;
import dev.skein.wire.ChannelHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Consumer groups across a restore, the deletion of their namespace, and a forced recovery. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupRecoveryIT {

    /** Its webhook is paused or has no message, so nothing is sent there. */
    private static final String URL = "http://127.0.0.1:10877/";

    private static RunningCluster cluster;
    private static SkeinClient client;

    @TempDir
    Path backup;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = aCluster()
                .withRegions("eu")
                .withZones(3)
                .withShards(1)
                .withNodeSetting("webhooks", Map.of("allow", List.of(URL)))
                .start(data);
        client = SkeinClient.builder()
                .endpoints(cluster.server(cluster.nodes().get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aRestoredGroupContinuesAtItsOldestUnconsumedMessage() {
        await(client.admin().createNamespace(NamespaceSpec.named("chat").withShards(2)));
        create(GroupSpec.of("behind", "chat:room.*").withDeadLetters("chat:dead", 3));
        create(GroupSpec.of("current", "chat:room.*"));
        create(GroupSpec.of("hook", "chat:silent").withWebhook(Webhook.to(URL)));
        publish("chat:room.a", "a1");
        Receipt consumed = publish("chat:room.b", "b1");
        assertEquals(List.of("a1", "b1"), drain("behind"));
        eventually(() -> assertTrue(System.currentTimeMillis() > consumed.time().toEpochMilli()));
        publish("chat:room.a", "a2");
        publish("chat:room.c", "c1");
        assertEquals(List.of("a1", "a2", "b1", "c1"), drain("current"));
        Backups.of(client).create(backup, BackupOptions.defaults().withNamespace("chat"));
        BackupDirectory.open(new LocalStorage(backup)).lastIncrement().namespaces().get(0).getGroupsList().stream()
                .map(group -> group.getSpec().getWebhook().getSecret())
                .forEach(secret -> assertEquals("", secret));

        List<String> notes = restoreAs("twin").notes();
        assertEquals(
                3, notes.stream().filter(note -> note.contains("is left out")).count(), notes::toString);
        assertEquals("chat:room.*", describe("behind").group().spec().channels());

        deleteNamespace("chat");
        assertEquals(List.of(), await(client.groups().list()));
        restoreAs("copy");
        publish("copy:room.b", "b2");

        Group behind = describe("behind").group();
        assertEquals(Optional.of("copy:dead"), behind.spec().deadLetterChannel());
        assertEquals(List.of("a2", "b2", "c1"), drain("behind"));
        assertEquals(List.of("b2"), drain("current"));
        assertTrue(describe("hook").group().paused());
        deleteNamespace("copy");
    }

    @Test
    void aStuckMessageMakesNoOtherRepeatUnderAnotherNameAndShardCount() {
        await(client.admin().createNamespace(NamespaceSpec.named("mail").withShards(2)));
        create(GroupSpec.of("ordered", "mail:*"));
        create(GroupSpec.of("unordered", "mail:*").unordered());
        create(GroupSpec.of("single", "mail:a"));
        publish("mail:a", "before");
        publish("mail:a", "stuck");
        publish("mail:a", "behind");
        Instant until = IntStream.range(0, 8)
                .mapToObj(i -> publish("mail:" + i, "done"))
                .toList()
                .get(7)
                .time();
        eventually(() -> assertTrue(Instant.now().isAfter(until.plusMillis(1))));
        publish("mail:a", "too late");
        Map.of("ordered", 3, "unordered", 1, "single", 3).forEach(GroupRecoveryIT::consumeAllButStuck);
        backUp("mail");
        deleteNamespace("mail");

        Backups.of(client)
                .restore(
                        backup,
                        RestoreOptions.defaults()
                                .withNewName("post")
                                .withShards(3)
                                .withUntil(until));
        publish("post:a", "new");

        assertEquals(List.of("behind", "new", "stuck"), drain("ordered"));
        assertEquals(List.of("behind", "new", "stuck"), drain("single"));
        assertEquals(List.of("new", "stuck"), drain("unordered"));
        deleteNamespace("post");
    }

    @Test
    void aGroupGetsItsPurgedBacklogWhenThePurgeIsUndone() {
        await(client.admin().createNamespace(NamespaceSpec.named("jobs").withShards(1)));
        create(GroupSpec.of("undone", "jobs:*"));
        publish("jobs:a", "stuck");
        publish("jobs:b", "done");
        consumeAllButStuck("undone", 1);
        Instant until = backUp("jobs");
        await(client.deletions().delete(Deletion.purge("jobs:a")));
        backUp("jobs");
        deleteNamespace("jobs");

        Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withUntil(until).withUndoRemovals(true));

        assertEquals(List.of("stuck"), drain("undone"));
        deleteNamespace("jobs");
    }

    @Test
    void aMessageWhoseDeadLetterIsAfterTheRestoredTimeIsPendingAgain() {
        await(client.admin().createNamespace(NamespaceSpec.named("shop").withShards(2)));
        create(GroupSpec.of("billing", "shop:order.*").withDeadLetters("shop:failed", 1));
        publish("shop:order.a", "good");
        publish("shop:order.a", "bad");
        publish("shop:order.b", "other");
        Instant until = backUp("shop");
        failBad("billing", "shop:failed");
        backUp("shop");
        deleteNamespace("shop");

        Backups.of(client).restore(backup, RestoreOptions.defaults().withUntil(until));

        assertEquals("", Histories.texts(client, "shop:failed"));
        assertEquals(List.of("bad"), drain("billing"));
        deleteNamespace("shop");
    }

    @Test
    void aLateLetterIsFoundInAnotherNamespaceAndInAChannelThatTheGroupNoLongerHas() {
        await(client.admin().createNamespace(NamespaceSpec.named("jobs").withShards(2)));
        await(client.admin().createNamespace(NamespaceSpec.named("dlq").withShards(2)));
        await(client.admin().createNamespace(NamespaceSpec.named("spare").withShards(1)));
        create(GroupSpec.of("elsewhere", "jobs:a").withDeadLetters("dlq:dead", 1));
        create(GroupSpec.of("moved", "jobs:a").withDeadLetters("jobs:first", 1));
        create(GroupSpec.of("purged", "jobs:a").withDeadLetters("jobs:purged", 1));
        publish("jobs:a", "good");
        publish("jobs:a", "bad");
        Instant until = backUp("jobs");
        await(client.groups().update("moved", GroupUpdate.none().withDeadLetterChannel("spare:second")));
        OutgoingMessage forged = OutgoingMessage.of("forged")
                .withHeader("skein-dead-letter-group", "elsewhere")
                .withHeader("skein-dead-letter-channel", "jobs:a")
                .withHeader("skein-dead-letter-serial", "1");
        client.blocking().publish("dlq:dead", forged);
        failBad("elsewhere", "dlq:dead");
        failBad("moved", "spare:second");
        failBad("purged", "jobs:purged");
        await(client.deletions().delete(Deletion.of("jobs:purged", 1)));
        await(client.groups().update("moved", GroupUpdate.none().withDeadLetterChannel("jobs:third")));
        backUp("jobs");
        backUp("dlq");
        backUp("spare");
        deleteNamespace("jobs");

        String notes = Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNamespace("jobs").withUntil(until))
                .notes()
                .toString();

        assertEquals(List.of("bad"), drain("elsewhere"));
        assertEquals(List.of("bad"), drain("moved"));
        assertTrue(notes.contains("were removed from jobs:purged before an increment copied them"), notes);
        deleteNamespace("jobs");
        deleteNamespace("dlq");
        deleteNamespace("spare");
    }

    @Test
    void aMessageThatFailsWhileABackupRunsIsPendingAgain() {
        // Four shards are copied at a time, so the last one begins after the first has ended.
        int shards = 16;
        await(client.admin().createNamespace(NamespaceSpec.named("race").withShards(shards)));
        String letters = channelIn(0, shards);
        String jobs = channelIn(shards - 1, shards);
        create(GroupSpec.of("racing", jobs).withDeadLetters(letters, 1));
        publish(letters, "marker");
        publish(jobs, "good");
        publish(jobs, "bad");
        AtomicBoolean failed = new AtomicBoolean();

        // The listener holds up all copies. Its first message is the marker.
        Backups.of(client)
                .create(backup, BackupOptions.defaults().withNamespace("race").withProgress(progress -> {
                    if (progress.messages() == 1 && !failed.getAndSet(true)) {
                        failBad("racing", letters);
                    }
                }));
        deleteNamespace("race");
        Backups.of(client).restore(backup, RestoreOptions.defaults());

        assertTrue(failed.get());
        assertEquals("marker", Histories.texts(client, letters));
        assertEquals(List.of("bad"), drain("racing"));
        deleteNamespace("race");
    }

    @Test
    void groupsThatChangedAroundTheRestoredTimeAreNamed() {
        await(client.admin().createNamespace(NamespaceSpec.named("desk").withShards(1)));
        create(GroupSpec.of("dropped", "desk:*"));
        create(GroupSpec.of("halted", "desk:*"));
        publish("desk:a", "one");
        Instant until = backUp("desk");
        await(client.groups().delete("dropped"));
        await(client.groups().pause("halted"));
        publish("desk:a", "two");
        backUp("desk");
        deleteNamespace("desk");

        String notes = Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withUntil(until).withUndoRemovals(true))
                .notes()
                .toString();

        assertTrue(notes.contains("dropped was deleted between") && notes.contains("halted was paused between"), notes);
        deleteNamespace("desk");
    }

    @Test
    @Tag("slow")
    void aBacklogInTooManyChannelsIsReportedAndDeliveredWhole() {
        await(client.admin().createNamespace(NamespaceSpec.named("wide").withShards(2)));
        create(GroupSpec.of("wide", "wide:*"));
        publish("wide:first", "done");
        drain("wide");
        int channels = RestoreLimits.PENDING_CHANNELS_MAX + 10;
        Lists.partition(IntStream.range(0, channels).boxed().toList(), 4_096)
                .forEach(some -> some.stream()
                        .map(i -> client.publish("wide:" + i, OutgoingMessage.of("" + i)))
                        .toList()
                        .forEach(CompletableFuture::join));
        backUp("wide");
        deleteNamespace("wide");

        String notes = restoreAs("narrow").notes().toString();

        assertTrue(notes.contains("channels of a shard have a backlog"), notes);
        assertEquals(channels, drain("wide").size());
        deleteNamespace("narrow");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aForcedRecoveryKeepsTheProgressThatASurvivorHas() {
        create(GroupSpec.of("push", "default:*"));
        Receipt before = publish("default:a", "a1");
        assertEquals(List.of("a1"), drain("push"));
        publish("default:a", "a2");
        assertEquals("a1 a2", Histories.texts(client, "default:a"), "the survivor has all entries so far");

        List<String> lost = cluster.nodes().subList(1, 3);
        cluster.crash(lost);
        eventually(Duration.ofMinutes(2), () -> await(ForcedRecovery.start(client, lost)));
        assertNotEquals(
                before.position().epoch(), publish("default:b", "b1").position().epoch());

        assertEquals(List.of("a2", "b1"), drain("push"));
        await(client.groups().reset("push", GroupStart.earliest()));
        assertEquals(List.of("a1", "a2", "b1"), drain("push"));
    }

    /** Returns a time after the backup, and before whatever follows. */
    private Instant backUp(String namespace) {
        Backups.of(client).create(backup, BackupOptions.defaults().withNamespace(namespace));
        Instant done = Instant.now();
        eventually(() -> assertTrue(Instant.now().isAfter(done.plusMillis(1))));
        return done;
    }

    /** Acknowledges all other messages. */
    private static void failBad(String group, String letters) {
        Worker worker = client.consume(group, 1, delivery -> {
            if (delivery.message().text().equals("bad")) {
                delivery.reject(Duration.ZERO).join();
            }
        });
        try (worker) {
            eventually(() -> assertTrue(Histories.texts(client, letters).contains("bad")));
            eventually(() -> assertEquals(0, describe(group).lag().messages()));
        }
    }

    private static String channelIn(int shard, int shards) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "race:" + i)
                .filter(channel -> ChannelHash.shardOf(channel, shards) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static void consumeAllButStuck(String group, int left) {
        Worker worker = client.consume(group, 1, delivery -> {
            if (delivery.message().text().equals("stuck")) {
                delivery.reject(Duration.ofDays(1)).join();
            }
        });
        try (worker) {
            eventually(() -> {
                GroupStatus.Lag lag = describe(group).lag();
                assertTrue(lag.messages() == left && lag.retrying() == 1 && !lag.estimated(), lag::toString);
            });
        }
    }

    private RestoreReport restoreAs(String name) {
        return Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNewName(name).withShards(1));
    }

    private static void deleteNamespace(String name) {
        await(client.admin().namespaces()).stream()
                .filter(namespace -> namespace.spec().name().equals(name))
                .forEach(namespace -> await(client.admin().deleteNamespace(name, namespace.epoch())));
    }

    private static void create(GroupSpec spec) {
        await(client.groups().create(spec, GroupStart.earliest()));
    }

    private static GroupStatus describe(String group) {
        return await(client.groups().describe(group));
    }

    private static Receipt publish(String channel, String text) {
        return client.blocking().publish(channel, OutgoingMessage.of(text));
    }

    /** Consumes until the group has no lag, and returns the distinct texts in sorted order. */
    private static List<String> drain(String group) {
        Queue<String> texts = new ConcurrentLinkedQueue<>();
        Worker worker = client.consume(
                group, 16, delivery -> texts.add(delivery.message().text()));
        try (worker) {
            eventually(() -> {
                GroupStatus.Lag lag = describe(group).lag();
                assertTrue(!texts.isEmpty() && lag.messages() == 0 && !lag.estimated(), lag::toString);
            });
        }
        return texts.stream().distinct().sorted().toList();
    }
}
