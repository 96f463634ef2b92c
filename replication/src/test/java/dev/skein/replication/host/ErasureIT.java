package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.DeleteNamespace;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.proto.replication.v1.NodeErasureGrpc;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.FileSearch;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.erasure.ErasureSchedule;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After an erasure, no file of a data directory contains the payload. Each test has a namespace of its own. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErasureIT {

    private static final String NODE = "ap-a";
    private static final List<String> OTHERS = List.of("us-a", "eu-a");
    private static final List<String> ALL = List.of("us-a", "eu-a", NODE);
    private static final AtomicLong TICKETS = new AtomicLong();

    /** No pass starts by itself. */
    private static final ErasureSchedule NEVER = new ErasureSchedule(Duration.ofDays(1), Duration.ZERO);

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    private ShardId shard;
    private int fillers;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = new TestCluster(directory, "us/a", "eu/a", "ap/a").startAll();
        schedule(NEVER, ALL);
    }

    @AfterEach
    void noNodeHasFailed() {
        assertEquals(List.of(), List.copyOf(cluster.fatal()));
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    @Tag("slow")
    void anErasureEndsOnAnIdleShardWhoseSnapshotEndsWithAnElection() {
        create("idle", Retention.getDefaultInstance());
        publish(message("kept"));
        restartAll();
        erase(ALL, "ann");
        restartAll();

        erase(ALL, "bob");

        assertReadable(ALL, "kept");
    }

    private void restartAll() {
        ALL.forEach(cluster::stop);
        cluster.startAll();
        schedule(NEVER, ALL);
    }

    @Test
    void erasesDeletedMessagesFromSealedAndActiveSegmentsAndKeepsTheirNeighbours() {
        create("delete", Retention.getDefaultInstance());
        publish(message("kept-1"), message("sealed"), message("kept-2"));
        publish(message("alone"));
        sealSegment();
        publish(message("active"), message("kept-3"));
        awaitOnDisk("active", ALL);
        delete(2);
        delete(4);
        delete(5);

        erase(ALL);

        assertGone(ALL, "sealed", "alone", "active");
        cluster.stop(NODE);
        start(NODE);
        assertReadable(ALL, "kept-1", "kept-2", "kept-3");
        cluster.awaitEqualReplicas(shard);
    }

    @Test
    @Tag("slow")
    void aReplicaThatWasDownErasesByItselfWhenItReturns() {
        create("down", Retention.getDefaultInstance());
        publish(message("kept"), message("deleted"));
        publish(message("alone"));
        awaitOnDisk("alone", ALL);
        cluster.stop(NODE);
        delete(2);
        delete(3);
        erase(OTHERS);
        assertGone(OTHERS, "deleted", "alone");

        start(NODE);
        withFrequentPasses(List.of(NODE), () -> isGone(List.of(NODE), "deleted") && isGone(List.of(NODE), "alone"));

        assertReadable(ALL, "kept");
    }

    @Test
    void aWipedNodeDoesNotStoreWhatItsSourcesHaveNotErasedYet() throws IOException {
        create("wiped", Retention.getDefaultInstance());
        publish(message("kept"), message("deleted"));
        cluster.stop(NODE);
        cluster.wipe(NODE);
        delete(2);
        long deletion = cluster.leader(shard).report().appliedIndex();
        for (String node : OTHERS) {
            var replica = cluster.node(node).replica(shard).orElseThrow();
            eventually("released by Raft", () -> {
                replica.snapshot().exceptionally(busy -> null).join();
                return replica.report().firstIndex() > deletion;
            });
        }

        start(NODE);

        assertReadable(ALL, "kept");
        assertGone(List.of(NODE), "deleted");
        assertFalse(isGone(OTHERS, "deleted"));
        // The other tests need three voters.
        String leader = cluster.leaderNode(shard);
        eventually(
                "every replica has caught up",
                () -> cluster.node(leader).replicas().stream()
                        .allMatch(each -> cluster.node(NODE)
                                .replica(each.shard())
                                .filter(mine ->
                                        mine.isWhole() && mine.report().voters().size() == ALL.size())
                                .isPresent()));
    }

    // The repair tests come first and use a segment of their own. One with dead records may be copied into the active
    // segment at any time, where corruption is fatal.
    @Test
    @Order(1)
    void aRepairFromANodeThatHasNotErasedYetDoesNotBringThePayloadBack() throws IOException {
        create("repair", Retention.getDefaultInstance());
        sealSegment();
        publish(message("kept"), message("deleted"));
        sealSegment();
        delete(2);
        erase(List.of(NODE));
        corrupt("kept");

        assertReadable(List.of(NODE), "kept");

        assertGone(List.of(NODE), "deleted");
        assertFalse(isGone(OTHERS, "deleted"));
    }

    @Test
    @Order(2)
    @Tag("slow")
    void aRedactedCopyDoesNotRepairAnEntryThatRaftMayStillApply() throws IOException {
        create("unreleased", Retention.getDefaultInstance());
        sealSegment();
        publish(message("kept"), message("deleted"));
        sealSegment();
        delete(2);
        cluster.awaitEqualReplicas(shard);
        erase(OTHERS);
        corrupt("kept");

        // Unless the node has meanwhile taken two snapshots to free space.
        var replica = cluster.node(NODE).replica(shard).orElseThrow();
        eventually(
                "the repair waits",
                () -> read(NODE).isEmpty()
                        ? isRepairWaiting()
                        : replica.report().firstIndex() > 1);

        erase(List.of(NODE));
        assertGone(ALL, "deleted");
        assertReadable(ALL, "kept");
    }

    @Test
    void erasesExpiredTrimmedAndSupersededMessagesWithoutBeingAsked() {
        create(
                "scheduled",
                Retention.newBuilder()
                        .setMessagesPerChannel(3)
                        .setLatestPerKey(true)
                        .build());
        publish(message("trimmed"));
        publish(
                message("superseded").setKey("key"),
                message("expired").setTtlMs(1),
                message("later").setTtlMs(1_500));
        publish(message("kept-1").setKey("key"), message("kept-2").setTtlMs(3_600_000));
        awaitOnDisk("kept-2", ALL);

        withFrequentPasses(
                ALL,
                () -> Stream.of("trimmed", "superseded", "expired", "later").allMatch(text -> isGone(ALL, text)));

        for (String node : ALL) {
            assertFalse(isGone(List.of(node), "kept-1") || isGone(List.of(node), "kept-2"));
        }
    }

    @Test
    @Tag("slow")
    void erasesMessagesThatAgedOut() {
        create("aged", Retention.newBuilder().setAgeMs(1_000).build());
        publish(message("old"));
        eventually("trimmed", () -> cluster.leader(shard).extent(channel()).firstSerial() > 1);

        erase(ALL);

        assertGone(ALL, "old");
    }

    @Test
    void erasesCopiesThatNeverGotASerialWhilePublishingGoesOn() {
        create("copies", Retention.getDefaultInstance());
        PublishSection retried = section(message("retried")).toBuilder()
                .setProducer(ByteString.copyFromUtf8("0123456789abcdef"))
                .setFirstSequence(1)
                .build();
        cluster.publish(shard, retried);
        cluster.publish(shard, retried);
        cluster.publish(
                shard,
                section(message("ephemeral")).toBuilder().setEphemeral(true).build());
        cluster.publishOnce(
                shard,
                section(message("refused")).toBuilder().setExpectedLastSerial(7).build());
        delete(1);
        AtomicBoolean publishing = new AtomicBoolean(true);
        CompletableFuture<Void> traffic = CompletableFuture.runAsync(
                () -> {
                    while (publishing.get()) {
                        publish(message("traffic").setTtlMs(20));
                    }
                },
                task -> new Thread(task).start());
        try {
            erase(ALL);
        } finally {
            publishing.set(false);
        }
        traffic.join();

        assertGone(ALL, "retried", "ephemeral", "refused");
        cluster.awaitEqualReplicas(shard);
    }

    @Test
    void erasesADeletedNamespaceAlsoOnANodeThatWasDown() {
        create("dropped", Retention.getDefaultInstance());
        publish(message("first life"));
        awaitOnDisk("first life", ALL);
        cluster.stop(NODE);
        cluster.propose(ControlCommand.newBuilder()
                .setDeleteNamespace(DeleteNamespace.newBuilder().setName(shard.namespace())));
        erase(OTHERS);
        assertGone(OTHERS, "first life");
        create("dropped", Retention.getDefaultInstance());
        publish(message("second life"));

        start(NODE);
        erase(List.of(NODE));

        assertGone(ALL, "first life");
        assertReadable(ALL, "second life");
    }

    private void create(String namespace, Retention retention) {
        shard = new ShardId(namespace, 0);
        cluster.createNamespace(NamespaceSpec.newBuilder()
                .setName(namespace)
                .setShards(1)
                .setRetention(retention)
                .build());
    }

    private static void start(String node) {
        cluster.start(node);
        schedule(NEVER, List.of(node));
    }

    private static void schedule(ErasureSchedule schedule, List<String> nodes) {
        nodes.forEach(node -> cluster.node(node).eraser().orElseThrow().schedule(schedule));
    }

    private static void withFrequentPasses(List<String> nodes, Supplier<Boolean> erased) {
        schedule(new ErasureSchedule(Duration.ofMillis(500), Duration.ofMillis(200)), nodes);
        eventually("erased by a scheduled pass", erased::get);
        schedule(NEVER, nodes);
    }

    private String channel() {
        return shard.namespace() + ":room";
    }

    private String payload(String text) {
        return "<" + shard.namespace() + " " + text + ">";
    }

    private MessageBody.Builder message(String text) {
        return MessageBody.newBuilder().setPayload(ByteString.copyFromUtf8(payload(text)));
    }

    private PublishSection section(MessageBody.Builder... messages) {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel(channel());
        Stream.of(messages).forEach(message -> part.addMessages(message.build().toByteString()));
        return PublishSection.newBuilder().addChannels(part).build();
    }

    private void publish(MessageBody.Builder... messages) {
        cluster.publish(shard, section(messages));
    }

    /** Segments of the test cluster have 1 MiB. */
    private void sealSegment() {
        for (int i = 0; i < 3; i++) {
            String text = "x".repeat(400_000) + payload("filler " + ++fillers);
            cluster.publish(shard, TestCluster.section(shard.namespace() + ":filler", ByteString.EMPTY, 0, text));
        }
        awaitOnDisk("filler " + fillers, ALL);
    }

    private void delete(long serial) {
        Removal removal = Removal.newBuilder()
                .setChannel(channel())
                .setFirstSerial(serial)
                .setLastSerial(serial)
                .build();
        eventually(
                "deleted",
                () -> cluster.leader(shard)
                        .remove(removal, Optional.empty())
                        .handle((result, failure) -> failure == null)
                        .join());
    }

    /** What the server does for a caller that waits. */
    private void erase(List<String> nodes) {
        erase(nodes, "");
    }

    private void erase(List<String> nodes, String user) {
        EraseOnNodeRequest request = EraseOnNodeRequest.newBuilder()
                .setTicket(TICKETS.incrementAndGet())
                .setNamespace(shard.namespace())
                .setUser(user)
                .build();
        Map<String, ManagedChannel> channels = new HashMap<>();
        nodes.forEach(node -> channels.put(
                node,
                NettyChannelBuilder.forTarget(cluster.registered(node).getPeerAddress())
                        .usePlaintext()
                        .build()));
        try {
            eventually(
                    "erased on " + nodes,
                    () -> channels.values().stream()
                                    .mapToInt(channel -> NodeErasureGrpc.newBlockingStub(channel)
                                            .eraseOnNode(request)
                                            .getPendingCount())
                                    .sum()
                            == 0);
        } finally {
            channels.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    private void corrupt(String text) throws IOException {
        Path segment = filesWith(NODE, text).get(0);
        int at = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(payload(text));
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(at);
            file.write('?');
        }
    }

    private static boolean isRepairWaiting() {
        return !cluster.node(NODE).scrubbed().waiting().isEmpty();
    }

    private List<Path> filesWith(String node, String text) {
        return FileSearch.containing(cluster.directoryOf(node), payload(text));
    }

    private void awaitOnDisk(String text, List<String> nodes) {
        nodes.forEach(node -> eventually(text + " on " + node, () -> !isGone(List.of(node), text)));
    }

    private boolean isGone(List<String> nodes, String text) {
        return nodes.stream().allMatch(node -> filesWith(node, text).isEmpty());
    }

    private void assertGone(List<String> nodes, String... texts) {
        for (String node : nodes) {
            Stream.of(texts).forEach(text -> assertEquals(List.of(), filesWith(node, text), text));
        }
    }

    /** The channel has exactly these messages. */
    private void assertReadable(List<String> nodes, String... texts) {
        List<Integer> expected = Stream.of(texts)
                .map(text -> Crc32c.of(ByteString.copyFromUtf8(payload(text))))
                .toList();
        for (String node : nodes) {
            eventually("readable on " + node, () -> read(node).equals(Optional.of(expected)));
            assertTrue(cluster.node(node)
                    .replica(shard)
                    .orElseThrow()
                    .report()
                    .fenced()
                    .isEmpty());
        }
    }

    /** The checksums of the channel's payloads; empty while they cannot be read. */
    private Optional<List<Integer>> read(String node) {
        try {
            return cluster.node(node)
                    .replica(shard)
                    .map(present -> cluster.dump(node, shard).stream()
                            .filter(row -> row.channel().equals(channel()))
                            .map(DumpedMessage::payloadCrc)
                            .toList());
        } catch (ReplicationException notYet) {
            return Optional.empty();
        }
    }
}
