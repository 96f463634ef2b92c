package dev.skein.compatibility.stored;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.skein.compatibility.stored.FixtureTraffic.section;
import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupVerifier;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PatternGap;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.client.groups.GroupStatus;
import dev.skein.compatibility.stored.Fixture.Published;
import dev.skein.core.FileTree;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.ReplicaStatus;
import dev.skein.proto.admin.v1.ShardStatus;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.HistoryResponse;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.StoredMessage;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of this build open the data directories of every release, and return what that release returned. */
class StoredDataIT {
    private static final Path LAST_RELEASE = Path.of("fixtures", "format-8-17151afb.zip");
    private static final Set<Path> EARLIER_RELEASES = Set.of(
            Path.of("fixtures", "format-1.zip"),
            Path.of("fixtures", "format-6-c790b26f.zip"),
            Path.of("fixtures", "format-7-2b80de5f.zip"));

    @TempDir
    Path directory;

    /** All of them, or those whose names begin with the property {@code skein.test.fixture}. */
    static List<Path> fixtures() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("fixtures"))) {
            String prefix = System.getProperty("skein.test.fixture", "");
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    static Stream<Path> earlierReleases() throws IOException {
        return fixtures().stream().filter(EARLIER_RELEASES::contains);
    }

    static Stream<Path> otherFormats() throws IOException {
        return fixtures().stream()
                .filter(fixture -> !fixture.equals(LAST_RELEASE) && !EARLIER_RELEASES.contains(fixture));
    }

    @Test
    void keepsEverythingOfTheLastRelease() throws IOException {
        keepsEverythingThroughUpgradeRestartAndRebuild(LAST_RELEASE);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("otherFormats")
    @Tag("slow")
    @Tag("long")
    void keepsEverythingOfTheOtherFormats(Path archive) throws IOException {
        keepsEverythingThroughUpgradeRestartAndRebuild(archive);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("earlierReleases")
    @Tag("slow")
    void keepsEverythingThroughUpgradeRestartAndRebuild(Path archive) throws IOException {
        Fixture fixture = Fixture.unpack(archive, directory);
        try (FixtureCluster cluster = FixtureCluster.start(fixture)) {
            check("first start", fixture, cluster);
        }
        try (FixtureCluster cluster = FixtureCluster.start(fixture)) {
            check("restart", fixture, cluster);
            cluster.snapshot();
        }
        deleteStore(fixture);
        try (FixtureCluster cluster = FixtureCluster.start(fixture)) {
            check("rebuild from new snapshots", fixture, cluster);
            checkSerialsAndSequencesContinue(fixture, cluster.first());
            if (hasGroups(fixture)) {
                checkLosses(cluster);
            }
            if (Files.isDirectory(fixture.backup())) {
                checkBackup(fixture, cluster);
            }
            if (Files.isDirectory(fixture.groupBackup())) {
                checkCombinations(fixture, cluster);
            }
            if (Files.isDirectory(fixture.deltaBackup())) {
                checkRestores(fixture, cluster);
            }
        }
        if (Files.isDirectory(fixture.recovered().directory())) {
            checkRecovery(fixture.recovered());
        }
    }

    /** The survivor of a forced recovery serves its history, and restores those from before and after the loss. */
    private static void checkRecovery(Fixture fixture) throws IOException {
        try (FixtureCluster cluster = FixtureCluster.start(fixture, FixtureRecovery.SURVIVOR);
                SkeinClient client = cluster.connect()) {
            cluster.awaitLeaders();
            cluster.awaitFeatureLevel();
            assertEquals(FixtureRecovery.AFTER, FixtureRecovery.texts(client, FixtureRecovery.NAMESPACE));

            Instant beforeLoss = BackupVerifier.verify(fixture.backup())
                    .increments()
                    .getFirst()
                    .time();
            RestoreOptions options = RestoreOptions.defaults();
            Backups.of(client).restore(fixture.backup(), options.withNewName("after"));
            Backups.of(client)
                    .restore(
                            fixture.backup(),
                            options.withNewName("before").withUntil(beforeLoss).withUndoRemovals(true));
            eventually(() -> {
                assertEquals(FixtureRecovery.AFTER, FixtureRecovery.texts(client, "after"));
                assertEquals(FixtureRecovery.BEFORE, FixtureRecovery.texts(client, "before"));
            });
        }
    }

    private static boolean hasGroups(Fixture fixture) throws IOException {
        return Files.readAllLines(fixture.state()).stream().anyMatch(line -> line.startsWith("group "));
    }

    /** Reading a loss removes it, so it is not part of the observed state. */
    private static void checkLosses(FixtureCluster cluster) throws IOException {
        try (SkeinClient client = cluster.connect()) {
            for (String tag : List.of(FixtureGroups.EARLY, FixtureGroups.LATE)) {
                CompletableFuture<PatternGap> gap = new CompletableFuture<>();
                ConsumeOptions options = ConsumeOptions.concurrency(1).withGapListener(gap::complete);
                Worker worker = client.consume(tag + FixtureGroups.BEHIND, options, delivery -> {});
                try (worker) {
                    assertEquals(3, gap.orTimeout(1, TimeUnit.MINUTES).join().messages(), tag);
                }
            }
        }
    }

    private static void checkBackup(Fixture fixture, FixtureCluster cluster) throws IOException {
        try (SkeinClient client = cluster.connect()) {
            if (hasGroups(fixture)) {
                client.groups().delete(FixtureGroups.BACKED_UP).join();
            }
            boolean keys = BackupVerifier.verify(fixture.backup()).increments().stream()
                    .allMatch(BackupReport::keys);
            Backups.of(client)
                    .restore(
                            fixture.backup(),
                            RestoreOptions.defaults().withNewName("copy").withKeys(keys));
            if (hasGroups(fixture)) {
                GroupStatus restored =
                        client.groups().describe(FixtureGroups.BACKED_UP).join();
                assertEquals("copy:*", restored.group().spec().channels());
            }
        }
        eventually(() -> {
            for (String channel : List.of(":first", ":second")) {
                assertEquals(
                        content(cluster.first(), FixtureRemovals.EDITED + channel),
                        content(cluster.first(), "copy" + channel));
            }
        });
    }

    /** The links of dead letters and a backup's progress show only when they are used. */
    private static void checkCombinations(Fixture fixture, FixtureCluster cluster) throws IOException {
        try (SkeinClient client = cluster.connect()) {
            for (String tag : List.of(FixtureGroups.EARLY, FixtureGroups.LATE)) {
                String namespace = FixtureCombinations.COMBINED + tag;
                client.deletions()
                        .delete(Deletion.of(namespace + FixtureCombinations.ORIGINALS, 2))
                        .join();
                FixtureCombinations.awaitMessages(client, namespace + FixtureCombinations.LETTERS, 0);
            }
            String group = FixtureGroups.LATE + FixtureCombinations.RESTORED;
            client.groups().delete(group).join();
            Backups.of(client).restore(fixture.groupBackup(), RestoreOptions.defaults());
            new FixtureGroups(cluster, client).awaitLag(group, List.of(1L, 0L, 0L));
        }
    }

    /** Restored ids show only in a retry, and erased users only in a restore that undoes removals. */
    private static void checkRestores(Fixture fixture, FixtureCluster cluster) throws IOException {
        try (SkeinClient client = cluster.connect()) {
            OutgoingMessage retry = OutgoingMessage.of("too quick").withMessageId(FixtureRestores.DELETED_ID);
            for (String tag : List.of(FixtureGroups.EARLY, FixtureGroups.LATE)) {
                String room = FixtureRestores.RESTORED + tag + FixtureRestores.ROOM;
                assertEquals(1, client.publish(room, retry).join().serial(), tag);
            }
            RestoreOptions latest = RestoreOptions.defaults().withKeys(false);
            Instant first = client.blocking()
                    .history(HistoryQuery.oldestFirst(FixtureRestores.SOURCE + FixtureRestores.LAST_OF_FIRST_INCREMENT))
                    .messages()
                    .get(0)
                    .time();
            Backups.of(client).restore(fixture.deltaBackup(), latest.withNewName("latest"));
            Backups.of(client)
                    .restore(
                            fixture.deltaBackup(),
                            latest.withNewName("undone").withUntil(first).withUndoRemovals(true));
            FixtureCombinations.awaitMessages(client, "latest" + FixtureRestores.LAST_OF_FIRST_INCREMENT, 1);
            FixtureCombinations.awaitMessages(client, "undone" + FixtureRestores.MIXED, 1);
            assertEquals(
                    "too quick",
                    client.blocking()
                            .history(HistoryQuery.oldestFirst("undone" + FixtureRestores.ROOM))
                            .messages()
                            .get(0)
                            .text());
        }
    }

    /** What a restore keeps of a channel. */
    private static List<?> content(FixtureNode node, String channel) {
        HistoryResponse page = node.messaging()
                .history(HistoryRequest.newBuilder()
                        .setChannel(channel)
                        .setFromSerial(1)
                        .build());
        return List.of(
                page.getGapsList(),
                page.getMessagesList().stream()
                        .map(message -> List.of(message.getSerial(), message.getTimeMs(), message.getBody()))
                        .toList());
    }

    static void deleteStore(Fixture fixture) throws IOException {
        for (String node : Fixture.NODES) {
            Path store = fixture.data(node).resolve("store");
            assertTrue(Files.isDirectory(store), store + " is missing");
            FileTree.delete(store);
        }
    }

    /** The state is read again after the retries, which must not have changed it. */
    static void check(String step, Fixture fixture, FixtureCluster cluster) throws IOException {
        FixtureNode node = cluster.first();
        checkState(step, fixture, cluster);
        cluster.awaitFeatureLevel();
        inParallel(fixture.publishes(), published -> {
            if (!published.section().getProducer().isEmpty()) {
                checkProducerRetry(step, node, published);
            }
            checkMessageIds(step, node, published);
        });
        checkState(step + ", after retries", fixture, cluster);
        checkReplicas(step, node);
    }

    /** A node may lag in keys, members and its list of channels. A wrong history fails at once. */
    private static void checkState(String step, Fixture fixture, FixtureCluster cluster) throws IOException {
        List<String> expected = Files.readAllLines(fixture.state());
        List<String> keys = Files.readAllLines(fixture.keys());
        inParallel(cluster.nodes(), node -> {
            List<String> wrongHistory = new ArrayList<>();
            eventually(() -> {
                List<String> actual = ObservedState.of(node, keys);
                List<String> unexpected = onlyIn(actual, expected);
                unexpected.stream()
                        .filter(line -> line.matches("(channel|gap|message) .*"))
                        .forEach(wrongHistory::add);
                assertTrue(
                        expected.equals(actual) || !wrongHistory.isEmpty(),
                        () -> step + ": missing " + onlyIn(expected, actual) + ", unexpected " + unexpected);
            });
            assertEquals(List.of(), wrongHistory, step + ": lines that are not in state.txt");
        });
    }

    /** Requests that are in flight together share their round trips and their syncs. */
    private static <T> void inParallel(List<T> items, Consumer<T> check) {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try {
            items.stream()
                    .map(item -> CompletableFuture.runAsync(() -> check.accept(item), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Two healthy replicas must not hide a third that failed to open its data. */
    private static void checkReplicas(String step, FixtureNode node) {
        eventually(() -> {
            StatusResponse status = node.admin()
                    .status(StatusRequest.newBuilder().setShards(true).build());
            status.getNodesList().forEach(each -> assertEquals("", each.getQuarantined(), step));
            for (NamespaceStatus namespace : status.getNamespacesList()) {
                for (ShardStatus shard : namespace.getShardStatusList()) {
                    List<Long> digests = shard.getReplicasList().stream()
                            .filter(replica -> replica.getFenced().isEmpty())
                            .map(ReplicaStatus::getDigest)
                            .toList();
                    assertEquals(Fixture.NODES.size(), digests.size(), () -> step + ": " + shard);
                    assertEquals(1, digests.stream().distinct().count(), () -> step + ": " + shard);
                }
            }
        });
    }

    private static List<String> onlyIn(List<String> these, List<String> others) {
        Set<String> known = Set.copyOf(others);
        return these.stream().filter(line -> !known.contains(line)).toList();
    }

    private static void checkProducerRetry(String step, FixtureNode node, Published published) {
        List<Receipt> receipts = published.response().getReceiptsList();
        if (receipts.isEmpty()) {
            var refusal = assertThrows(StatusRuntimeException.class, () -> node.publish(published.section()), step);
            assertEquals("REASON_CONDITION_FAILED", ObservedState.reason(refusal), step);
        } else {
            assertEquals(
                    receipts.stream().map(StoredDataIT::duplicate).toList(),
                    node.publish(published.section()).getReceiptsList(),
                    () -> step + ": retry of " + published.section());
        }
    }

    private static void checkMessageIds(String step, FixtureNode node, Published published) {
        Iterator<Receipt> receipts = published.response().getReceiptsList().iterator();
        for (ChannelMessages messages : published.section().getChannelsList()) {
            for (int i = 0; i < messages.getMessagesCount() && receipts.hasNext(); i++) {
                MessageBody body = messages.getMessages(i);
                Receipt original = receipts.next();
                if (!body.getMessageId().isEmpty()) {
                    Section again =
                            section(messages.getChannel(), body.toBuilder()).build();
                    assertEquals(
                            duplicate(original),
                            node.publish(again).getReceipts(0),
                            step + ": message id " + body.getMessageId());
                }
            }
        }
    }

    /** Every producer publishes its next sequence on each of its shards. */
    private static void checkSerialsAndSequencesContinue(Fixture fixture, FixtureNode node) throws IOException {
        Map<List<Object>, Section> lastSections = new HashMap<>();
        Map<String, Long> shardSerials = new HashMap<>();
        for (Published published : fixture.publishes()) {
            Section section = published.section();
            if (!section.getProducer().isEmpty()) {
                String shard =
                        FixtureTraffic.shardOf(node, section.getChannels(0).getChannel());
                lastSections.put(List.of(section.getProducer(), shard), section);
                published.response().getReceiptsList().stream()
                        .map(Receipt::getShardSerial)
                        .forEach(serial -> shardSerials.merge(shard, serial, Math::max));
            }
        }
        for (Section last : lastSections.values()) {
            String channel = last.getChannels(0).getChannel();
            StoredMessage before = newest(node, channel);
            MessageBody.Builder body = MessageBody.newBuilder().setPayload(copyFromUtf8("after the upgrade"));
            Receipt receipt = node.publish(section(channel, body)
                            .setProducer(last.getProducer())
                            .setUnknownFields(last.getUnknownFields())
                            .setFirstSequence(last.getFirstSequence() + FixtureTraffic.messageCount(last))
                            .build())
                    .getReceipts(0);
            assertFalse(receipt.getDuplicate(), channel);
            assertEquals(before.getSerial() + 1, receipt.getSerial(), channel);
            assertTrue(receipt.getShardSerial() > shardSerials.get(FixtureTraffic.shardOf(node, channel)), channel);
            assertEquals(body.build(), newest(node, channel).getBody(), channel);
        }
    }

    private static StoredMessage newest(FixtureNode node, String channel) {
        HistoryRequest request = HistoryRequest.newBuilder()
                .setChannel(channel)
                .setBackward(true)
                .setLimit(1)
                .build();
        return node.messaging().history(request).getMessages(0);
    }

    private static Receipt duplicate(Receipt original) {
        return original.toBuilder().setDuplicate(true).build();
    }
}
