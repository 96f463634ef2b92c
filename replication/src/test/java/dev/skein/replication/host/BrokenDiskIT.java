package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.DiskReport.Condition;
import dev.skein.replication.DiskRules;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.jraft.GroupNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Snapshots and the store that can't be written, a log that can't be read, and a start on a full disk. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class BrokenDiskIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final String PLENTY = "free=" + (1L << 40);
    private static final List<String> NODES = List.of("us-a", "eu-a", "ap-a");
    private static final String NODE = "ap-a";

    /** Their ids fill a gathering and RocksDB's write buffer, of 8 MiB each, several times over: only a write after the failed flush is refused. */
    private static final int SECTIONS_MAX = 800;

    private static final int SECTION_MESSAGES = 1_000;

    /** More than three segments of them. */
    private static final int MESSAGES = 40;

    @TempDir
    Path directory;

    @Test
    void aSnapshotThatCanNotBeWrittenStopsNobodyAndTheNextOneIsWritten() throws Exception {
        try (TestCluster cluster = started()) {
            publish(cluster, 1);
            ShardReplica leader = cluster.leader(SHARD);
            String node = cluster.leaderNode(SHARD);
            leader.snapshot().join();
            List<Path> before = snapshots(cluster, node);

            publish(cluster, 2);
            cluster.disk(node, "fail-snapshot");
            eventually("refused", () -> refusal(leader).contains("snapshot not written"));
            assertEquals(before, snapshots(cluster, node), "the one before stands");
            publish(cluster, 3);
            assertEquals(Optional.empty(), leader.report().fenced());

            cluster.disk(node, PLENTY);
            leader.snapshot().join();
            assertFalse(snapshots(cluster, node).equals(before), "another one took its place");
            assertTrue(cluster.fatal().isEmpty(), cluster.fatal()::toString);
            cluster.stop(node);
            cluster.start(node);
            eventually("all there", () -> cluster.holds(node, SHARD, 3));
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    /**
     * Why this replica's snapshot was not written; empty when there was nothing new to write: JRaft counts an entry as applied a moment
     * after its publisher was answered.
     */
    private static String refusal(ShardReplica replica) {
        return replica.snapshot()
                .handle((done, failure) -> failure == null ? "" : String.valueOf(failure.getMessage()))
                .join();
    }

    @Test
    @Tag("slow")
    void aStoreThatCanNotBeWrittenEndsTheNodeAndItsRestartHasWhatWasAcknowledged() throws Exception {
        try (TestCluster cluster = started()) {
            publish(cluster, 1);
            cluster.awaitEqualReplicas(SHARD);
            Path store = cluster.directoryOf(NODE).resolve("store");
            Path away = store.resolveSibling("store-away");
            Files.move(store, away);

            int sections = 0;
            while (cluster.fatal().isEmpty() && sections < SECTIONS_MAX) {
                cluster.publish(SHARD, identified(sections++));
            }
            eventually("told", () -> !cluster.fatal().isEmpty());
            assertTrue(cluster.fatal().peek().startsWith("storage: write failed: "), cluster.fatal()::toString);

            cluster.stop(NODE);
            Files.move(away, store);
            cluster.start(NODE);
            assertEquals(Optional.empty(), cluster.node(NODE).quarantined());
            int messages = 1 + sections * SECTION_MESSAGES;
            eventually("all there", () -> cluster.holds(NODE, SHARD, messages));
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    @Test
    @Tag("slow")
    void aLogThatCanNotBeReadForAReaderEndsTheNode() throws Exception {
        try (TestCluster cluster = started()) {
            for (int number = 1; number <= MESSAGES; number++) {
                publish(cluster, number);
            }
            eventually("on the disk", () -> cluster.holds(NODE, SHARD, MESSAGES));

            cluster.disk(NODE, "fail-read=" + sealedSegment(cluster, NODE));
            assertThrows(UncheckedIOException.class, () -> cluster.dump(NODE, SHARD));
            eventually("told", () -> !cluster.fatal().isEmpty());
            assertTrue(cluster.fatal().peek().contains("chat--0: cannot read index "), cluster.fatal()::toString);

            cluster.stop(NODE);
            publish(cluster, MESSAGES + 1);
            cluster.disk(NODE, PLENTY);
            cluster.start(NODE);
            eventually("all there", () -> cluster.holds(NODE, SHARD, MESSAGES + 1));
        }
    }

    @Test
    @Tag("slow")
    void aLeaderThatCannotReadTheEntryWithWhichItProbesAFollowerStillStops() throws Exception {
        try (TestCluster cluster = started()) {
            eventually("led at home", () -> cluster.leaderNode(SHARD).equals("us-a"));
            long term = cluster.leader(SHARD).report().term();
            for (int number = 1; number <= MESSAGES; number++) {
                publish(cluster, number);
                if (number == 20) {
                    cluster.awaitEqualReplicas(SHARD);
                    cluster.stop(NODE);
                }
            }

            cluster.disk("us-a", "fail-read=" + sealedSegment(cluster, "us-a"));
            // Each probe reports the failure. An election ends these probes: a new leader starts at its last entry.
            eventually(
                    "it goes on probing",
                    () -> cluster.fatal().size() >= 10
                            || cluster.leader(SHARD).report().term() != term);

            assertTimeoutPreemptively(Duration.ofSeconds(60), () -> cluster.stop("us-a"));
            cluster.disk("us-a", PLENTY);
            cluster.start("us-a");
            cluster.start(NODE);
            eventually("the follower catches up", () -> cluster.holds(NODE, SHARD, MESSAGES));
        }
    }

    @Test
    void aNodeThatStartsOnAFullDiskLetsGoOfItsReserveAndMakesItAgainWhenThereIsRoom() throws Exception {
        try (TestCluster cluster = started()) {
            publish(cluster, 1);
            // The acknowledgement needs only the other two, and a full disk accepts no message later.
            eventually("the node has the message", () -> cluster.holds(NODE, SHARD, 1));
            Path reserve = cluster.directoryOf(NODE).resolve("ballast");
            eventually("there is a reserve", () -> Files.exists(reserve));
            cluster.stop(NODE);
            cluster.disk(NODE, "free=1000");

            cluster.start(NODE);
            eventually(
                    "full, and up",
                    () -> cluster.node(NODE).disk().condition() == Condition.FULL && cluster.holds(NODE, SHARD, 1));
            assertFalse(Files.exists(reserve));
            publish(cluster, 2);

            cluster.disk(NODE, PLENTY);
            eventually("the reserve is there again", () -> Files.exists(reserve));
            eventually("all there", () -> cluster.holds(NODE, SHARD, 2));
        }
    }

    private TestCluster started() throws IOException {
        TestCluster cluster = new TestCluster(directory, "us/a", "eu/a", "ap/a")
                .diskRules(new DiskRules(Duration.ofSeconds(30), Duration.ZERO, 1 << 20))
                .startAll();
        for (String node : NODES) {
            // Whatever this machine's disk has.
            cluster.disk(node, PLENTY);
        }
        cluster.createNamespace(
                NamespaceSpec.newBuilder().setName("chat").setShards(1).build());
        return cluster;
    }

    private static void publish(TestCluster cluster, long sequence) {
        PublishOutcome.Accepted accepted = cluster.publish(
                SHARD, section("chat:room", PRODUCER, sequence, ("message " + sequence + " ").repeat(7_000)));
        assertEquals(sequence, accepted.receipts().get(0).getSerial());
    }

    /** Messages with ids of their own. */
    private static PublishSection identified(int number) {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel("chat:room");
        for (int i = 0; i < SECTION_MESSAGES; i++) {
            part.addMessages(MessageBody.newBuilder()
                    .setMessageId("message " + i + " of section " + number)
                    .build()
                    .toByteString());
        }
        return PublishSection.newBuilder().addChannels(part).build();
    }

    /** One in the middle: Raft itself reads neither the shard's entries there nor the control group's, which are older. */
    private static Path sealedSegment(TestCluster cluster, String node) throws IOException {
        try (Stream<Path> files = Files.list(cluster.directoryOf(node).resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .filter(BrokenDiskIT::holdsMessages)
                    .findFirst()
                    .orElseThrow()
                    .getFileName();
        }
    }

    private static boolean holdsMessages(Path segment) {
        try {
            return Files.readString(segment, StandardCharsets.ISO_8859_1).contains("message 20 ");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static List<Path> snapshots(TestCluster cluster, String node) throws IOException {
        Path group = cluster.directoryOf(node).resolve("groups").resolve(GroupNames.of(SHARD));
        try (Stream<Path> files = Files.walk(group.resolve("snapshot"))) {
            return files.filter(file -> file.endsWith("state")).sorted().toList();
        }
    }
}
