package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.MoveShards;
import dev.skein.replication.ShardReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Shards with one voter in each of three regions. Only the home region, us, has two nodes. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class BalancerIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final String TEXT = "x".repeat(4_000);

    @TempDir
    Path directory;

    private TestCluster cluster;
    private int messages;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aVoterKeepsItsVoteUntilItsReplacementHasEveryMessage() throws IOException {
        start(1, 16 << 10);
        configure(ConfigureBalancerRequest.newBuilder().setPaused(true));
        String source = cluster.name(namespace().getPlacements(0).getVoters(0));
        String target = source.equals("us-a") ? "us-b" : "us-a";
        publish(300);
        releaseRaftLog(source, "eu-a", "ap-a");

        place(0, target);
        eventually(
                "the target has a replica",
                () -> cluster.node(target).replica(SHARD).isPresent());
        ShardReplica fresh = cluster.node(target).replica(SHARD).orElseThrow();
        assertTrue(fresh.isBehind() || fresh.hasState(), "nobody may follow a replica that has nothing");
        eventually(
                "the target fetches older messages",
                () -> cluster.node(target)
                        .replica(SHARD)
                        .filter(replica -> replica.catchUpReport().entriesMissing() > 0)
                        .isPresent());
        eventually(
                "the move is reported",
                () -> status().getMovesList().stream()
                        .anyMatch(move -> move.getAgeMs() >= 3_000 && move.getBytesTotal() > 300L * TEXT.length()));
        assertEquals(Set.of(source, "eu-a", "ap-a"), voters(SHARD));

        cluster.stop(target);
        publish(1);
        cluster.catchUpRate(1 << 30).start(target);
        eventually("the target leads", () -> {
            publish(1);
            return cluster.leaderNode(SHARD).equals(target);
        });
        assertEquals(Set.of(target, "eu-a", "ap-a"), voters(SHARD));
        eventually(
                "the target can be followed",
                () -> !cluster.node(target).replica(SHARD).orElseThrow().isBehind());
        eventually("the target has everything", () -> cluster.holds(target, SHARD, messages));
    }

    @Test
    void evensOutReplicasAndThenReplacesADeadNode() throws IOException {
        start(2, 1 << 30);
        configure(ConfigureBalancerRequest.newBuilder().setPaused(true).setDeadAfterMs(5_000));
        publish(5);
        place(0, "us-a");
        place(1, "us-a");
        eventually("both shards vote on us-a", () -> votesOn("us-a") == 2 && status().getMovesPending() == 1);

        configure(ConfigureBalancerRequest.newBuilder().setPaused(false));
        eventually("balanced", () -> {
            publish(1);
            return votesOn("us-b") == 1 && status().getState() == BalancerState.BALANCER_STATE_BALANCED;
        });

        cluster.stop("us-a");
        eventually("us-b has taken over", () -> votesOn("us-b") == 2);
        assertFalse(voters(SHARD).contains("us-a"));
        eventually("us-b has everything", () -> cluster.holds("us-b", SHARD, messages));
        assertTrue(cluster.fatal().isEmpty());
    }

    private void start(int shards, long catchUpRate) throws IOException {
        cluster = new TestCluster(directory, "us/a", "us/b", "eu/a", "ap/a")
                .catchUpRate(catchUpRate)
                .startAll();
        eventually("the balancer runs", () -> !status().getLeader().isEmpty());
        cluster.createNamespace(NamespaceSpec.newBuilder()
                .setName("chat")
                .setShards(shards)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_REGION)
                .setVoters(3)
                .build());
        eventually("created", () -> cluster.node("ap-a").control().getNamespacesCount() == 1);
    }

    private void configure(ConfigureBalancerRequest.Builder change) {
        cluster.propose(ControlCommand.newBuilder().setConfigureBalancer(change));
    }

    /** Makes a node the shard's voter in us. */
    private void place(int shard, String node) {
        Namespace namespace = namespace();
        ShardPlacement from = namespace.getPlacements(shard);
        MoveShards.Builder command = MoveShards.newBuilder();
        command.addMovesBuilder()
                .setNamespace("chat")
                .setEpoch(namespace.getEpoch())
                .setVersion(namespace.getVersion())
                .setFrom(from)
                .setTo(from.toBuilder().setVoters(0, cluster.id(node).value()));
        cluster.propose(ControlCommand.newBuilder().setMoveShards(command));
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            messages++;
            var accepted = cluster.publish(SHARD, section("chat:room", PRODUCER, messages, TEXT));
            assertEquals(messages, accepted.receipts().get(0).getSerial());
        }
    }

    /** The second snapshot releases the Raft log, so that a new replica must fetch the older messages. */
    private void releaseRaftLog(String... nodes) {
        cluster.awaitEqualReplicas(SHARD);
        for (String node : List.of(nodes)) {
            ShardReplica replica = cluster.node(node).replica(SHARD).orElseThrow();
            replica.snapshot().join();
            replica.snapshot().join();
            eventually(node + " has to send a snapshot", () -> replica.report().firstIndex() > 200);
        }
    }

    private Namespace namespace() {
        return cluster.node("ap-a").control().getNamespaces(0);
    }

    private BalancerStatus status() {
        return cluster.node("ap-a").balancing().orElseThrow().status();
    }

    private long votesOn(String node) {
        return namespace().getPlacementsList().stream()
                .filter(placement ->
                        voters(new ShardId("chat", placement.getShard())).contains(node))
                .count();
    }

    private Set<String> voters(ShardId shard) {
        return cluster.leader(shard).report().voters().stream()
                .map(node -> cluster.name(node.value()))
                .collect(Collectors.toSet());
    }
}
