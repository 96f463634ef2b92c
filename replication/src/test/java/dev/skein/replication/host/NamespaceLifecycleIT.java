package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.DeleteNamespace;
import dev.skein.replication.jraft.GroupNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceLifecycleIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final List<String> NODES = List.of("us-a", "us-b", "us-c");

    @Test
    void aDeletedNameIsUsedAgainAlsoByANodeThatWasDown(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "us/b", "us/c").startAll()) {
            cluster.awaitNewestLevel();
            cluster.createNamespace(chat(2));
            long firstEpoch = publish(cluster, "old", "older");
            eventually("us-c has the messages", () -> cluster.holds("us-c", SHARD, 2));
            cluster.leader(SHARD).snapshot().join();
            cluster.stop("us-c");

            delete(cluster, "chat");
            cluster.createNamespace(chat(1));
            assertNotEquals(firstEpoch, publish(cluster, "new"));
            cluster.start("us-c");
            NODES.forEach(node -> awaitOnlyTheNewNamespace(cluster, node));

            // The restart replays the creation of the deleted namespace.
            cluster.stop("us-c");
            cluster.start("us-c");
            awaitOnlyTheNewNamespace(cluster, "us-c");
            assertEquals(Optional.empty(), cluster.node("us-c").quarantined());
            assertEquals(List.of(), List.copyOf(cluster.fatal()));
        }
    }

    private static void awaitOnlyTheNewNamespace(TestCluster cluster, String node) {
        Path groups = cluster.directoryOf(node).resolve("groups");
        eventually(
                node + " has the new namespace",
                () -> Files.exists(groups.resolve("chat--0_g1")) && cluster.holds(node, SHARD, 1));
        assertEquals(
                Set.of(GroupNames.CONTROL, "chat--0_g1"), Set.of(groups.toFile().list()));
    }

    private static NamespaceSpec chat(int shards) {
        return NamespaceSpec.newBuilder().setName("chat").setShards(shards).build();
    }

    private static long publish(TestCluster cluster, String... texts) {
        cluster.publish(SHARD, section("chat:room", ByteString.copyFromUtf8("0123456789abcdef"), 1, texts));
        return cluster.leader(SHARD).extent("chat:room").epoch();
    }

    private static void delete(TestCluster cluster, String name) {
        ControlCommand command = ControlCommand.newBuilder()
                .setDeleteNamespace(DeleteNamespace.newBuilder().setName(name))
                .build();
        List<ReplicationNode> running = List.of(cluster.node("us-a"), cluster.node("us-b"));
        eventually("deleted", () -> {
            running.forEach(node ->
                    node.proposeControl(command).exceptionally(notLeader -> 0L).join());
            return running.stream()
                    .allMatch(node -> node.control().getNamespaceDeletions() == 1
                            && node.replica(SHARD).isEmpty());
        });
    }
}
