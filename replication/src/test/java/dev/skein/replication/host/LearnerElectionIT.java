package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.alipay.sofa.jraft.NodeManager;
import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.wire.SectionView;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a node with thousands of replicas, an unused shard delays its election until somebody needs a leader. */
@Tag("slow")
class LearnerElectionIT {

    private static final ShardId SHARD = new ShardId("chat", 0);

    @Test
    void aPublishAtALearnerEndsTheVotersWait(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "us/b", "us/c", "eu/a").startAll()) {
            cluster.createNamespace(NamespaceSpec.newBuilder()
                    .setName("chat")
                    .setShards(1)
                    .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                    .setHomeRegion("us")
                    .build());
            cluster.awaitEqualReplicas(SHARD);
            // The last voter cannot win, so no election uses the shard.
            cluster.stop("us-a");
            cluster.stop("us-b");
            BooleanSupplier waits = waitsInACrowd(cluster.id("us-c"));
            eventually("the shard is unused", waits);

            ShardReplica learner = cluster.node("eu-a").replica(SHARD).orElseThrow();
            CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
            learner.publish(
                    SectionView.of(TestCluster.section("chat:room", ByteString.EMPTY, 0, "hello")
                            .toByteString()),
                    outcome::complete);

            assertInstanceOf(PublishOutcome.Refused.class, outcome.join());
            eventually("the voter may stand", () -> !waits.getAsBoolean());
        }
    }

    private static BooleanSupplier waitsInACrowd(NodeId voter) {
        GroupNode node = (GroupNode) NodeManager.getInstance().getNodesByGroupId(GroupNames.of(SHARD)).stream()
                .filter(each -> RaftPeers.node(each.getNodeId().getPeerId()).equals(voter))
                .findFirst()
                .orElseThrow();
        return () -> !node.turn().hasCome(10_000, () -> 0);
    }
}
