package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The version gate on three real nodes. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
final class FeatureLevelIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final int SERVED = FeatureLevel.SERVED;
    private static final int NEWEST = FeatureLevel.SUPPORTED;
    private static final List<String> NODES = List.of("us-a", "eu-a", "ap-a");
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");

    @TempDir
    Path directory;

    @Test
    void aStaleReportNeitherRaisesTheLevelNorMarksADirectory() throws Exception {
        try (TestCluster cluster = cluster().featureLevelMax("eu-a", SERVED).startAll()) {
            createShard(cluster);
            cluster.stop("ap-a");
            cluster.stop("eu-a");
            cluster.featureLevelMax("eu-a", NEWEST).start("eu-a");
            eventually("all report the newest level", () -> FeatureGate.reportedByAll(state(cluster)) == NEWEST);

            // It comes back rolled back, and is connected before its new report is committed.
            cluster.featureLevelMax("ap-a", SERVED).start("ap-a");
            eventually("ap-a reports its level", () -> reported(cluster, "ap-a") == SERVED);
            cluster.awaitEqualReplicas(SHARD);
            assertEquals(SERVED, FeatureGate.level(state(cluster)));
            NODES.forEach(node -> assertEquals("skein-storage " + SERVED, mark(cluster, node)));

            cluster.stop("ap-a");
            cluster.featureLevelMax("ap-a", NEWEST).start("ap-a");
            eventually("the newest level", () -> FeatureGate.level(state(cluster)) == NEWEST);
            NODES.forEach(node -> assertEquals("skein-storage " + NEWEST, mark(cluster, node)));
        }
    }

    @Test
    void whileANodeReportsAnOldLevelNothingIsCreatedAndRollbackStaysOpen() throws Exception {
        try (TestCluster cluster = cluster().featureLevelMax("eu-a", SERVED - 1).startAll()) {
            eventually("all have reported", () -> FeatureGate.reportedByAll(state(cluster)) == SERVED - 1);
            ControlCommand create = ControlCommand.newBuilder()
                    .setCreateNamespace(NamespaceSpec.newBuilder().setName("chat"))
                    .build();

            eventually(
                    "the leader names the node",
                    () -> NODES.stream()
                            .anyMatch(node -> cluster.node(node)
                                    .proposeControl(create)
                                    .handle((_, refusal) -> String.valueOf(refusal))
                                    .join()
                                    .contains("held back by " + cluster.id("eu-a") + ", which")));
            assertEquals(0, state(cluster).getNamespacesCount());
            NODES.forEach(node -> assertEquals("skein-storage 1", mark(cluster, node)));

            cluster.stop("eu-a");
            cluster.featureLevelMax("eu-a", NEWEST).start("eu-a");
            createShard(cluster);
        }
    }

    @Test
    void aNewStorageJoinsOnlyAtTheClustersLevel() throws Exception {
        try (TestCluster cluster = cluster().startAll()) {
            createShard(cluster);
            eventually("the newest level", () -> FeatureGate.level(state(cluster)) == NEWEST);
            assertEquals(0, cluster.join("us-a", "new").getState().getNamespacesCount());
            cluster.stop("ap-a");
            cluster.wipe("ap-a");

            cluster.featureLevelMax("ap-a", 1);
            String refusal = assertThrows(ReplicationException.class, () -> cluster.start("ap-a"))
                    .error()
                    .getText();
            assertTrue(
                    refusal.startsWith(
                            "feature level of node " + cluster.id("ap-a") + ": 1 (expected: " + NEWEST + " or higher"),
                    refusal);
            cluster.stop("ap-a");

            eventually(
                    "the old link is down",
                    () -> cluster.join("us-a", "ap-a").getLiveStorageId().isEmpty()
                            && cluster.join("eu-a", "ap-a").getLiveStorageId().isEmpty());
            cluster.featureLevelMax("ap-a", NEWEST).start("ap-a");
            assertEquals("skein-storage " + NEWEST, mark(cluster, "ap-a"));
        }
    }

    @Test
    void anUnknownControlCommandStopsNodesWithoutQuarantine() throws Exception {
        byte[] unknownField15 = {15 << 3, 1};
        assertStops(GroupNames.CONTROL, unknownField15, "fields [15] (expected: a command that this release knows)");
    }

    @Test
    void aShardPolicyOfALaterLevelStopsNodesWithoutQuarantine() throws Exception {
        int later = FeatureLevel.SUPPORTED + 1;
        ShardEntry entry = ShardEntry.newBuilder()
                .setPolicy(ShardPolicy.newBuilder().setVersion(9).setFeatureLevel(later))
                .build();
        assertStops(GroupNames.of(SHARD), entry.toByteArray(), ": " + later + " (expected: at most");
    }

    /** Puts an entry of a later release into the logs of a stopped cluster, and starts it again. */
    private void assertStops(String group, byte[] entry, String expected) throws IOException {
        try (TestCluster cluster = cluster().startAll()) {
            createShard(cluster);
            eventually(
                    "all nodes have applied the newest level",
                    () -> NODES.stream()
                            .allMatch(
                                    node -> FeatureGate.level(cluster.node(node).control()) == NEWEST));
            cluster.awaitEqualReplicas(SHARD);
            NODES.forEach(cluster::stop);
            NODES.forEach(node -> append(cluster.directoryOf(node), cluster.id(node), group, entry));

            cluster.startAll();

            eventually("a node stops", () -> !cluster.fatal().isEmpty());
            for (String reason : cluster.fatal()) {
                assertTrue(reason.contains(expected) && reason.endsWith("upgrade this node"), reason);
            }
            NODES.forEach(
                    node -> assertFalse(Files.exists(cluster.directoryOf(node).resolve("quarantined"))));
        }
    }

    private static void append(Path data, NodeId node, String group, byte[] entry) {
        try (NodeStorage storage = NodeStorage.open(data, "test", node, Assertions::fail);
                SegmentedNodeLog log = SegmentedNodeLog.open(
                        NodeLogConfig.in(storage.directory("log")).withSegmentBytes(1 << 20),
                        storage.id(),
                        TimeSource.system(),
                        new MetricRegistry(),
                        Assertions::fail)) {
            GroupLog entries = log.group(group);
            long last = entries.lastIndex();
            entries.append(List.of(LogRecord.data(last + 1, entries.termAt(last), entry)));
        }
    }

    private TestCluster cluster() throws IOException {
        return new TestCluster(directory, "us/a", "eu/a", "ap/a");
    }

    private static void createShard(TestCluster cluster) {
        cluster.createNamespace(
                NamespaceSpec.newBuilder().setName("chat").setShards(1).build());
        cluster.publish(SHARD, TestCluster.section("room", PRODUCER, 1, "hello"));
    }

    private static ControlState state(TestCluster cluster) {
        return cluster.node("us-a").control();
    }

    private static int reported(TestCluster cluster, String node) {
        return cluster.registered(node).getFeatureLevel();
    }

    private static String mark(TestCluster cluster, String node) {
        try {
            return Files.readAllLines(cluster.directoryOf(node).resolve("identity"))
                    .get(0);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
