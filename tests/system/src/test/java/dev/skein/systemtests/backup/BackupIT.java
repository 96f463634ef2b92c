package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backup.Histories.exact;
import static dev.skein.systemtests.backup.Histories.firstEvent;
import static dev.skein.systemtests.backup.Histories.texts;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.BackupVerifier;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupProgress;
import dev.skein.backup.model.BackupReport;
import dev.skein.backup.model.PruneReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.cli.SkeinCli;
import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Position;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.ResumeToken;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.Retention;
import dev.skein.systemtests.cluster.ForcedRecovery;
import dev.skein.systemtests.cluster.RunningCluster;
import dev.skein.wire.ChannelHash;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up a cluster of four nodes, in which each node lacks some shards, and restores into a single node of another
 * region. Each test has namespaces of its own.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackupIT {

    private static final RestoreOptions RESTORE = RestoreOptions.defaults();

    private static RunningCluster large;
    private static RunningCluster small;
    private static Path smallData;
    private static SkeinClient source;
    private static SkeinClient target;

    @TempDir
    Path backup;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        large = aCluster().withRegions("eu").withZones(4).withShards(1).start(data.resolve("large"));
        smallData = data.resolve("small");
        small = aCluster().withRegions("us").withShards(1).start(smallData);
        source = connect(large.endpoints());
        target = connect(small.endpoints());
    }

    @AfterAll
    static void stop() {
        source.close();
        target.close();
        large.close();
        small.close();
    }

    @Test
    void everyChannelIsIdenticalAfterAResharding() {
        Retention retention = Retention.unlimited().withAge(Duration.ofDays(9));
        await(source.admin()
                .createNamespace(NamespaceSpec.named("chat").withShards(4).withRetention(retention)));
        fill("chat", 0, 600);
        assertEquals(4, create("chat").fullShards());
        fill("chat", 600, 900);
        BackupReport.Namespace second = create("chat");
        assertEquals(List.of(0L, 300L), List.of((long) second.fullShards(), second.messages()));
        assertEquals(0, create("chat").messages());

        RestoreReport report = restore(RESTORE.withShards(3));

        assertEquals(900, report.namespaces().get(0).messages());
        assertEquals(
                List.of("chat has the home region us, because the cluster has no region eu that can store it"),
                report.notes());
        assertSameChannels("chat", target, "chat");
        assertEquals(retention, namespace(target, "chat").orElseThrow().spec().retention());
        Receipt again = target.blocking().publish("chat:0", message(0));
        assertTrue(again.duplicate());
        assertEquals(
                source.blocking().describeChannel("chat:0").lastSerial() + 1,
                publish(target, "chat:0", "next").serial());
    }

    @Test
    void removedMessagesStayRemovedAndNeverReachTheCluster() throws IOException {
        Retention retention = Retention.unlimited().withMessagesPerChannel(5).withLatestPerKey();
        await(source.admin()
                .createNamespace(NamespaceSpec.named("gone").withShards(2).withRetention(retention)));
        publish(source, "gone:deleted", "a", "secret-1", "c");
        publish(source, "gone:purged", "secret-2");
        publish(source, "gone:trimmed", "secret-3");
        source.blocking().publish("gone:edited", OutgoingMessage.of("secret-4").withKey("k"));
        create("gone");
        await(source.deletions().delete(Deletion.of("gone:deleted", 2)));
        await(source.deletions().delete(Deletion.purge("gone:purged")));
        publish(source, "gone:trimmed", "b", "c", "d", "e", "f");
        source.blocking().publish("gone:edited", OutgoingMessage.of("new").withKey("k"));
        source.blocking()
                .publish("gone:expiring", OutgoingMessage.of("secret-5").withTimeToLive(Duration.ofSeconds(1)));
        create("gone");
        eventually(() -> assertEquals("EXPIRED", texts(source, "gone:expiring")));
        create("gone");

        restore(RESTORE.withShards(1));

        assertEquals("a DELETED c", texts(target, "gone:deleted"));
        assertEquals("DELETED", texts(target, "gone:purged"));
        assertEquals("RETENTION b c d e f", texts(target, "gone:trimmed"));
        assertEquals("EXPIRED", texts(target, "gone:expiring"));
        assertEquals(2, publish(target, "gone:purged", "next").serial());
        target.blocking().publish("gone:edited", OutgoingMessage.of("newer").withKey("k"));
        assertEquals("SUPERSEDED SUPERSEDED newer", texts(target, "gone:edited"));
        assertFalse(smallLogContains("secret-"));
        assertTrue(smallLogContains("newer"));
    }

    @Test
    void pruningDropsWhatWasRemovedBeforeThePeriodAndKeepsTheRest() throws IOException {
        createNamespace("pruned");
        createNamespace("dropped");
        createNamespace("seldom");
        publish(source, "pruned:a", "one", "erased", "deleted-later");
        publish(source, "seldom:a", "kept");
        long epoch = publish(source, "dropped:a", "gone").position().epoch();
        Stream.of("pruned", "dropped", "seldom").forEach(this::create);
        await(source.deletions().delete(Deletion.of("pruned:a", 2)));
        await(source.admin().deleteNamespace("dropped", epoch));
        create("pruned");
        Instant from = publish(source, "pruned:a", "four").time();
        eventually(
                () -> assertTrue(publish(source, "pruned:clock", "tick").time().isAfter(from)));
        await(source.deletions().delete(Deletion.of("pruned:a", 3)));
        create("pruned");
        Files.writeString(Files.createDirectory(backup.resolve("000005-base")).resolve("pruned.0"), "unfinished");

        PruneReport report = BackupPruner.prune(backup, from, progress -> {});
        publish(source, "pruned:a", "five");
        assertEquals(1, create("pruned").messages());

        assertEquals(List.of(3L, 2L), List.of((long) report.incrementsRemoved(), report.messagesRemoved()));
        try (Stream<Path> files = Files.list(backup)) {
            assertEquals(
                    List.of("000004-base", "000005", "000006", "catalog", "lock"),
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
        assertEquals(2, restore(RESTORE).namespaces().size());
        assertEquals(exact(source, "pruned:a"), exact(target, "pruned:a"));
        assertEquals("kept", texts(target, "seldom:a"));
        restore(RESTORE.withNamespace("pruned")
                .withNewName("unpruned")
                .withUntil(from)
                .withUndoRemovals(true));
        assertEquals("one DELETED deleted-later four", texts(target, "unpruned:a"));
        assertTrue(assertThrows(SkeinException.class, () -> restore(RESTORE.withUntil(from.minusSeconds(3_600))))
                .getMessage()
                .contains("the backup was pruned"));
        assertTrue(skein(small, 0, "backup prune --keep 0 " + backup)
                .contains("Increments removed: 2. Messages removed: 1."));
        skein(small, 0, "backup verify " + backup);
    }

    @Test
    void everyNodeReportsTheAgeOfTheLastCompleteBackup() throws IOException {
        createNamespace("watched");
        Path file = Files.createFile(backup.resolve("occupied"));
        assertThrows(BackupException.class, () -> create("watched"));
        eventually(() -> assertTrue(backupAges("watched").allMatch(age -> age > 1e9)));
        Files.delete(file);
        create("watched");
        eventually(() -> assertTrue(backupAges("watched").allMatch(age -> age < 86_400)));
    }

    private static Stream<Double> backupAges(String namespace) {
        return large.status().getNodesList().stream()
                .filter(node -> node.getState().equals("alive"))
                .map(node -> large.server(node.getNode())
                        .metrics()
                        .getGauges()
                        .get("namespace.backup_age_seconds{namespace=" + namespace + "}"))
                .map(gauge -> gauge == null ? Double.NaN : (Double) gauge.getValue());
    }

    @Test
    void positionsWithinTheBackupResumeAndLaterOnesAreToldThroughTwoRestores(@TempDir Path second) {
        createNamespace("feed");
        Position within = publish(source, "feed:a", "one", "two").position();
        ResumeToken token = resumeTokenAt(source, "feed:a", 2);
        publish(source, "feed:a", "three");
        create("feed");
        Position beyond = publish(source, "feed:a", "lost").position();
        Position unknownChannel = publish(source, "feed:b", "lost").position();

        restore(RESTORE);
        Position inTarget = publish(target, "feed:a", "four", "five").position();
        publish(target, "feed:b", "other");
        Backups.of(target).create(second, BackupOptions.defaults().withNamespace("feed"));
        Backups.of(source).restore(second, RESTORE.withNewName("feed2").withShards(3));

        assertNotEquals(within.epoch(), inTarget.epoch());
        for (var restored : Map.of("feed", target, "feed2", source).entrySet()) {
            SkeinClient client = restored.getValue();
            String channel = restored.getKey() + ":a";
            assertEquals("three", firstEvent(client, channel, SubscribeOptions.fromPosition(within)));
            assertEquals("three", firstEvent(client, channel, SubscribeOptions.resume(token)));
            assertEquals(
                    "five",
                    firstEvent(client, channel, SubscribeOptions.fromPosition(new Position(inTarget.epoch(), 4))));
            assertEquals("POSITION_LOST", firstEvent(client, channel, SubscribeOptions.fromPosition(beyond)));
            assertEquals(
                    "POSITION_LOST",
                    firstEvent(client, restored.getKey() + ":b", SubscribeOptions.fromPosition(unknownChannel)));
        }
    }

    @Test
    void aClientThatOutlivesItsNamespacePublishesIntoTheRestoredOne() {
        createNamespace("live");
        Position kept = publish(source, "live:a", "one", "two").position();
        create("live");
        Position lost = publish(source, "live:a", "lost").position();
        await(source.admin().deleteNamespace("live", kept.epoch()));

        Backups.of(source).restore(backup, RESTORE.withNamespace("live").withShards(3));

        assertEquals(3, publish(source, "live:a", "three").serial());
        assertEquals("one two three", texts(source, "live:a"));
        assertEquals("three", firstEvent(source, "live:a", SubscribeOptions.fromPosition(kept)));
        assertEquals("POSITION_LOST", firstEvent(source, "live:a", SubscribeOptions.fromPosition(lost)));
    }

    @Test
    void untilLeavesOutLaterMessagesAndUndoesLaterRemovalsOnlyOnRequest() {
        Retention byKey = Retention.unlimited().withLatestPerKey();
        await(source.admin()
                .createNamespace(NamespaceSpec.named("past").withShards(2).withRetention(byKey)));
        source.blocking().publish("past:edited", OutgoingMessage.of("v1").withKey("k"));
        publish(source, "past:a", "one", "two", "three");
        publish(source, "past:tail", "x", "y");
        await(source.deletions().delete(Deletion.of("past:a", 1)));
        await(source.deletions().delete(Deletion.of("past:tail", 2)));
        create("past");
        Receipt edit = source.blocking()
                .publish("past:edited", OutgoingMessage.of("v2").withKey("k"));
        eventually(() -> assertTrue(Instant.now().isAfter(edit.time().plusMillis(1))));
        Receipt last = publish(source, "past:a", "four");
        eventually(() -> assertTrue(Instant.now().isAfter(last.time().plusMillis(1))));
        Position late = publish(source, "past:a", "late").position();
        publish(source, "past:b", "late");
        await(source.deletions().delete(Deletion.of("past:a", 3)));
        create("past");

        restore(RESTORE.withUntil(last.time()));
        restore(RESTORE.withUntil(last.time()).withUndoRemovals(true).withNewName("undone"));

        assertEquals("DELETED two DELETED four", texts(target, "past:a"));
        assertEquals("DELETED two three four", texts(target, "undone:a"));
        for (String name : List.of("past", "undone")) {
            assertEquals("SUPERSEDED v2", texts(target, name + ":edited"));
            assertEquals("x DELETED", texts(target, name + ":tail"));
            assertEquals("", texts(target, name + ":b"));
            assertEquals(5, publish(target, name + ":a", "other").serial());
            assertEquals("other", firstEvent(target, name + ":a", SubscribeOptions.fromPosition(last.position())));
            assertEquals("POSITION_LOST", firstEvent(target, name + ":a", SubscribeOptions.fromPosition(late)));
        }
    }

    @Test
    void untilGivesKeysTheirValuesOfThenAndNamesWhatItCannot() {
        await(source.admin()
                .createNamespace(NamespaceSpec.named("kv")
                        .withShards(2)
                        .withRetention(Retention.unlimited().withLatestPerKey())));
        put("kv:doc", "a", "a1");
        put("kv:doc", "b", "b1");
        put("kv:doc", "c", "c1");
        put("kv:purged", "a", "private");
        create("kv");
        put("kv:missed", "a", "never copied");
        Instant until = put("kv:doc", "b", "b2").time();
        eventually(() -> assertTrue(Instant.now().isAfter(until.plusMillis(1))));
        Stream.of("kv:doc", "kv:purged", "kv:missed").forEach(channel -> put(channel, "a", "bad"));
        await(source.deletions().delete(Deletion.purge("kv:purged")));
        create("kv");
        put("kv:doc", "b", "bad");
        create("kv");

        RestoreReport report = restore(RESTORE.withUntil(until).withShards(1));

        assertEquals("a1 SUPERSEDED c1 b2", texts(target, "kv:doc"));
        assertEquals(3, report.namespaces().get(0).messages());
        assertNote(report, "older value or none (1 in kv:missed)");
        assertNote(report, "undo removals to get them (1 in kv:purged)");
        target.blocking().publish("kv:doc", OutgoingMessage.of("a2").withKey("a"));
        assertEquals("SUPERSEDED SUPERSEDED c1 b2 a2", texts(target, "kv:doc"));
    }

    @Test
    void untilGivesUsersTheReadMarkersThatCompactionHasRemovedSince() {
        await(source.admin()
                .createNamespace(NamespaceSpec.builder("marks")
                        .preset(Preset.CHAT)
                        .build()
                        .withShards(1)));
        publish(source, "marks:a", "1", "2");
        mark("ann", 1);
        Receipt erased = mark("bob", 1);
        create("marks");
        Instant until = Instant.now();
        eventually(() -> assertTrue(Instant.now().isAfter(until.plusMillis(1))));
        mark("ann", 2);
        await(source.deletions().delete(Deletion.of("marks:a", erased.serial())));
        assertEquals("1 2 DELETED DELETED ", texts(source, "marks:a"));
        create("marks");

        restore(RESTORE.withUntil(until));

        assertEquals("1 2  DELETED", texts(target, "marks:a"));
    }

    private static Receipt mark(String user, long serial) {
        return source.blocking()
                .publish(
                        "marks:a", OutgoingMessage.ofChange(Change.read(serial)).withUser(user));
    }

    @Test
    void messagesBeyondTheRetentionAgeAreReportedAndAnotherAgeKeepsThem() {
        Retention week = Retention.unlimited().withAge(Duration.ofDays(7)).withMessagesPerChannel(9);
        await(source.admin()
                .createNamespace(NamespaceSpec.named("aged").withShards(1).withRetention(week)));
        publish(source, "aged:a", "one", "two");
        create("aged");

        assertNote(restore(RESTORE.withRetentionAge(Duration.ofMillis(1))), "another retention age (2 in aged:a)");
        String printed = skein(small, 0, "backup restore " + backup + " --as kept --retention-age 0");

        assertFalse(printed.contains("retention"), printed);
        assertEquals(
                Retention.unlimited().withMessagesPerChannel(9),
                namespace(target, "kept").orElseThrow().spec().retention());
        assertEquals("one two", texts(target, "kept:a"));
    }

    @Test
    void channelsWhoseNamesAreNotAsciiAreRestored() {
        await(source.admin().createNamespace(NamespaceSpec.named("world").withShards(1)));
        List<String> channels = List.of("world:a", "world:z", "world:ä", "world:Ａ", "world:😀");
        channels.forEach(channel -> publish(source, channel, "hello"));
        create("world");

        assertFalse(BackupVerifier.verify(backup).unfinished());
        restore(RESTORE);

        channels.forEach(channel -> assertEquals("hello", texts(target, channel), channel));
    }

    @Test
    void aDeletedNamespaceComesBackOnlyByNameAndAReusedNameStartsOver() {
        createNamespace("reused");
        publish(source, "reused:a", "old", "older");
        Instant before = Backups.of(source).create(backup, only("reused")).time();
        await(source.admin()
                .deleteNamespace(
                        "reused", namespace(source, "reused").orElseThrow().epoch()));
        create("default");

        assertReason(Reason.NOT_FOUND, () -> restore(RESTORE.withNamespace("never")));
        assertEquals(
                "default",
                restore(RESTORE.withNewName("all")).namespaces().get(0).source());
        RestoreReport byName = restore(RESTORE.withNamespace("reused").withNewName("by-name"));
        assertTrue(byName.notes().contains("reused was deleted or lost after its last increment"), byName::toString);
        assertEquals("old older", texts(target, "by-name:a"));

        await(source.admin().createNamespace(NamespaceSpec.named("reused").withShards(1)));
        publish(source, "reused:a", "new");
        assertEquals(1, create("reused").fullShards());
        restore(RESTORE.withNamespace("reused"));
        restore(RESTORE.withNamespace("reused")
                .withNewName("earlier")
                .withUntil(before)
                .withUndoRemovals(true));

        assertEquals("new", texts(target, "reused:a"));
        assertEquals("old older", texts(target, "earlier:a"));
    }

    @Test
    void anInterruptedBackupAndAnInterruptedRestoreResume() {
        await(source.admin().createNamespace(NamespaceSpec.named("long").withShards(1)));
        fillLarge("long", 40);
        assertThrows(
                Interruption.class,
                () -> Backups.of(source).create(backup, only("long").withProgress(interruptAfter(20))));
        assertThrows(BackupException.class, () -> restore(RESTORE));

        AtomicLong copied = new AtomicLong();
        Backups.of(source).create(backup, only("long").withProgress(progress -> copied.set(progress.messages())));
        assertTrue(copied.get() <= 20, copied::toString);

        RestoreOptions options = RESTORE.withNewName("resumed").withShards(2);
        assertThrows(
                Interruption.class, () -> Backups.of(source).restore(backup, options.withProgress(interruptAfter(30))));
        assertReason(Reason.NAMESPACE_RESTORING, () -> source.blocking().describeChannel("resumed:0"));
        assertReason(Reason.ALREADY_EXISTS, () -> Backups.of(source).restore(backup, options.withShards(3)));
        AtomicLong sent = new AtomicLong();
        RestoreReport report =
                Backups.of(source).restore(backup, options.withProgress(progress -> sent.set(progress.bytes())));

        assertTrue(report.namespaces().get(0).resumed());
        assertTrue(sent.get() < 40 * 100_000, sent::toString);
        assertSameChannels("long", source, "resumed");
        assertReason(Reason.ALREADY_EXISTS, () -> Backups.of(source).restore(backup, options));
    }

    @Test
    @Tag("slow")
    void aBackupAndARestoreOutliveTheNodeThatServesThem() {
        await(source.admin().createNamespace(NamespaceSpec.named("moving").withShards(1)));
        fillLarge("moving", 150);
        List<String> crashed = new ArrayList<>();
        Consumer<BackupProgress> crashOnce = progress -> {
            if (crashed.isEmpty() && progress.messages() > 10) {
                crashed.add(source.stats().node().orElseThrow());
                large.crash(crashed);
            }
        };
        try {
            Backups.of(source).create(backup, only("moving").withProgress(crashOnce));
            large.start(crashed);
            crashed.clear();
            Backups.of(source)
                    .restore(backup, RESTORE.withNewName("moved").withShards(2).withProgress(crashOnce));
        } finally {
            large.start(crashed);
        }
        large.awaitAllLed();

        assertEquals(
                150,
                BackupVerifier.verify(backup)
                        .increments()
                        .get(0)
                        .namespaces()
                        .get(0)
                        .messages());
        assertSameChannels("moving", source, "moved");
    }

    @Test
    void theCommandsReportATakenNameAndACorruptFileAndChangeNothing() throws IOException {
        createNamespace("cli");
        publish(source, "cli:a", "hello");
        assertTrue(skein(large, 0, "backup create " + backup + " --namespace cli,default --rate 1MiB")
                .contains("full"));
        assertTrue(skein(large, 0, "backup verify " + backup + " --json").contains("\"unfinished\":false"));
        assertTrue(skein(small, 1, "backup create " + backup).contains("use another directory"));
        assertTrue(
                skein(small, 1, "backup restore " + backup).contains("namespace: default (expected: an unused name)"));
        assertTrue(skein(small, 1, "backup restore " + backup + " --as x").contains("exactly one"));
        skein(small, 2, "backup restore " + backup + " --undo-removals");

        Path file = backup.resolve("000001/cli.1");
        byte[] intact = Files.readAllBytes(file);
        byte[] corrupt = intact.clone();
        corrupt[corrupt.length - 1]++;
        Files.write(file, corrupt);
        assertTrue(skein(small, 1, "backup verify " + backup).contains(file + ": checksum mismatch"));
        assertTrue(skein(small, 1, "backup restore " + backup + " --namespace cli")
                .contains(file + ": checksum mismatch"));
        assertEquals(Optional.empty(), namespace(target, "cli"));

        Files.write(file, intact);
        skein(small, 0, "backup restore " + backup + " --namespace cli --as copy --shards 1 --until now");
        assertEquals("hello", texts(target, "copy:a"));
    }

    /** Runs last, because it destroys half of the cluster. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aRecoveredShardIsCopiedInFullAndKeepsThePositionsOfBothEpochs() {
        createNamespace("saved");
        Position before = publish(source, "saved:a", "one").position();
        create("saved");
        publish(source, "saved:a", "two");
        List<String> voters = namespace(source, "saved")
                .orElseThrow()
                .placements()
                .get(ChannelHash.shardOf("saved:a", 2))
                .voters();
        List<String> lost = voters.subList(1, 3);
        try (SkeinClient survivor = SkeinClient.builder()
                .endpoints(large.server(voters.get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build()) {
            assertEquals("one two", texts(survivor, "saved:a"));
            large.crash(lost);
            BackupReport stale =
                    Backups.of(survivor).create(backup, only("saved").withAllowStale(true));
            assertEquals(1, stale.namespaces().get(0).messages());

            eventually(Duration.ofMinutes(2), () -> await(ForcedRecovery.start(survivor, lost)));
            Position after = publish(survivor, "saved:a", "three").position();
            publish(survivor, "saved:a", "four");
            assertEquals(
                    4,
                    Backups.of(survivor)
                            .create(backup, only("saved"))
                            .namespaces()
                            .get(0)
                            .messages());
            restore(RESTORE);

            assertNotEquals(before.epoch(), after.epoch());
            assertEquals("one two three four", texts(target, "saved:a"));
            assertEquals("two", firstEvent(target, "saved:a", SubscribeOptions.fromPosition(before)));
            assertEquals("four", firstEvent(target, "saved:a", SubscribeOptions.fromPosition(after)));
            assertEquals(
                    "POSITION_LOST",
                    firstEvent(target, "saved:a", SubscribeOptions.fromPosition(new Position(before.epoch(), 3))));
        }
    }

    private static SkeinClient connect(String... endpoints) {
        return SkeinClient.builder()
                .endpoints(endpoints)
                .requestTimeout(Duration.ofSeconds(30))
                .publishTimeout(Duration.ofSeconds(30))
                .build();
    }

    private static void createNamespace(String name) {
        await(source.admin().createNamespace(NamespaceSpec.named(name).withShards(2)));
    }

    private static Optional<Namespace> namespace(SkeinClient client, String name) {
        return await(client.admin().namespaces()).stream()
                .filter(each -> each.spec().name().equals(name))
                .findFirst();
    }

    private static BackupOptions only(String namespace) {
        return BackupOptions.defaults().withNamespace(namespace);
    }

    private BackupReport.Namespace create(String namespace) {
        return Backups.of(source).create(backup, only(namespace)).namespaces().get(0);
    }

    private RestoreReport restore(RestoreOptions options) {
        return Backups.of(target).restore(backup, options);
    }

    private static Receipt publish(SkeinClient client, String channel, String... texts) {
        List<Receipt> receipts = client.blocking()
                .publish(channel, Stream.of(texts).map(OutgoingMessage::of).toList(), PublishOptions.defaults());
        return receipts.get(receipts.size() - 1);
    }

    private static Receipt put(String channel, String key, String text) {
        return source.blocking().publish(channel, OutgoingMessage.of(text).withKey(key));
    }

    private static void assertNote(RestoreReport report, String text) {
        assertTrue(report.notes().stream().anyMatch(note -> note.contains(text)), report::toString);
    }

    private static OutgoingMessage message(int number) {
        OutgoingMessage plain = OutgoingMessage.of("message " + number).withMessageId("id-" + number);
        return number % 3 == 0
                ? plain
                : plain.withHeader("n", "" + number).withKey("k" + number % 5).withTimeToLive(Duration.ofDays(1));
    }

    private static void fill(String namespace, int from, int to) {
        IntStream.range(from, to)
                .mapToObj(i -> source.publish(namespace + ":" + i % 10, message(i)))
                .toList()
                .forEach(BlockingClient::await);
    }

    /** Messages of 100 KB, each in an entry of its own. */
    private static void fillLarge(String namespace, int count) {
        Random random = new Random(count);
        for (int i = 0; i < count; i++) {
            byte[] payload = new byte[100_000];
            random.nextBytes(payload);
            source.blocking().publish(namespace + ":" + i % 10, OutgoingMessage.of(payload));
        }
    }

    private static void assertSameChannels(String original, SkeinClient client, String restored) {
        for (int channel = 0; channel < 10; channel++) {
            Map<Long, String> expected = exact(source, original + ":" + channel);
            assertFalse(expected.isEmpty());
            assertEquals(expected, exact(client, restored + ":" + channel));
        }
    }

    private static ResumeToken resumeTokenAt(SkeinClient client, String channel, long serial) {
        Subscription subscription = client.subscribe(channel, SubscribeOptions.fromSerial(serial + 1), event -> {});
        try (subscription) {
            eventually(() -> assertTrue(subscription.resumeToken().isPresent()));
            return subscription.resumeToken().orElseThrow();
        }
    }

    private static boolean smallLogContains(String text) throws IOException {
        try (Stream<Path> files = Files.walk(smallData)) {
            for (Path file : files.filter(each ->
                            each.getParent().endsWith("log") && each.toString().endsWith(".log"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void assertReason(Reason reason, Executable action) {
        SkeinException refused = assertThrows(SkeinException.class, action);
        assertEquals(reason, refused.reason(), refused::getMessage);
    }

    private static String skein(RunningCluster cluster, int exitCode, String command) {
        StringWriter printed = new StringWriter();
        String endpoints = command.matches("backup (verify|prune) .*")
                ? ""
                : " --endpoints " + String.join(",", cluster.endpoints());
        int actual =
                SkeinCli.execute(new PrintWriter(printed), new PrintWriter(printed), (command + endpoints).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }

    private static Consumer<BackupProgress> interruptAfter(long messages) {
        return progress -> {
            if (progress.messages() >= messages) {
                throw new Interruption();
            }
        };
    }

    private static final class Interruption extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
