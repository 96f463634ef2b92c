package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.jraft.storage.Tombstone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A shard with five replicas on six nodes, led in us, where it has two. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class ReplicaDeletionIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final List<String> NODES = List.of("us-a", "us-b", "eu-a", "eu-b", "ap-a", "ap-b");

    @TempDir
    Path directory;

    private TestCluster cluster;
    private int messages;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(directory, "us/a", "us/b", "eu/a", "eu/b", "ap/a", "ap/b").startAll();
        cluster.createNamespace(
                NamespaceSpec.newBuilder().setName("chat").setShards(1).build());
        publish(20);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("slow")
    void whatAMovedShardLeavesBehindIsDeletedAndTheShardCanComeBack() {
        Set<String> before = holders();
        eventually("acknowledgements are remembered", () -> isRemembered(before));

        moveTo("ap");
        String left = before.stream()
                .filter(node -> !holders().contains(node))
                .findFirst()
                .orElseThrow();
        eventually("all is deleted", () -> stage(left).equals(Optional.of(Tombstone.Stage.DELETED)));
        assertFalse(Files.exists(groupOf(left).resolve("snapshot")));

        // What its replica once acknowledged isn't missed.
        cluster.stop(left);
        cluster.start(left);
        assertEquals(Optional.empty(), cluster.node(left).quarantined());
        assertEquals(Optional.empty(), cluster.node(left).replica(SHARD));

        publish(5);
        moveTo(left.substring(0, 2));
        eventually("all is on " + left + " again", () -> cluster.holds(left, SHARD, messages));

        // Of five voters three are left, so its vote is needed.
        Stream.concat(Stream.of(cluster.leaderNode(SHARD)), holders().stream())
                .filter(node -> !node.equals(left))
                .distinct()
                .limit(2)
                .toList()
                .forEach(cluster::stop);
        publish(5);
        eventually("all is on " + left, () -> cluster.holds(left, SHARD, messages));
    }

    /** The shard came back while the node was down. */
    @Test
    void aDeletionThatWasCutOffEndsBeforeTheNextReplicaBegins() throws Exception {
        String node = holders().stream()
                .filter(holder -> !holder.equals(cluster.leaderNode(SHARD)))
                .findFirst()
                .orElseThrow();
        eventually("all is on " + node, () -> cluster.holds(node, SHARD, messages));
        ReplicaReport known = cluster.leader(SHARD).report();
        cluster.stop(node);
        new Tombstone(Tombstone.Stage.DELETING, SavedTerm.of(groupOf(node)), known.term(), known.lastIndex())
                .write(groupOf(node));
        cluster.start(node);

        publish(5);
        eventually("all is on " + node + " again", () -> cluster.holds(node, SHARD, messages));
        cluster.awaitEqualReplicas(SHARD);
        assertEquals(Optional.of(Tombstone.Stage.REPLACED), stage(node));
    }

    private boolean isRemembered(Set<String> nodes) {
        String leader = cluster.leaderNode(SHARD);
        return nodes.stream()
                .filter(node -> !node.equals(leader))
                .allMatch(node -> cluster.join(leader, node, false).getAcknowledgedCount() > 0);
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            messages++;
            assertEquals(
                    messages,
                    cluster.publish(SHARD, section("chat:room", PRODUCER, messages, "text"))
                            .receipts()
                            .get(0)
                            .getSerial());
        }
    }

    private void moveTo(String region) {
        cluster.alterNamespace(
                AlterNamespaceRequest.newBuilder().setName("chat").setHomeRegion(region));
        eventually(
                "only the members of the shard have replicas: " + cluster.reports(SHARD),
                () -> placed(region).equals(holders()));
    }

    /** Where the shard should be; nowhere until the move is known. */
    private Set<String> placed(String home) {
        ShardPlacement placement =
                cluster.node("us-a").control().getNamespaces(0).getPlacements(0);
        return placement.getVoters(0).startsWith(home)
                ? Stream.concat(placement.getVotersList().stream(), placement.getLearnersList().stream())
                        .map(cluster::name)
                        .collect(Collectors.toCollection(TreeSet::new))
                : Set.of();
    }

    private Set<String> holders() {
        return NODES.stream()
                .filter(node -> cluster.node(node).replica(SHARD).isPresent())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Optional<Tombstone.Stage> stage(String node) {
        try {
            return Tombstone.read(groupOf(node)).map(Tombstone::stage);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path groupOf(String node) {
        return cluster.directoryOf(node).resolve("groups").resolve(GroupNames.of(SHARD));
    }
}
