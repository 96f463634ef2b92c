package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final String CHANNEL = "chat:room";
    private static final List<String> HOME = List.of("us-a", "us-b", "us-c");

    @TempDir
    Path directory;

    /** All voters of the control group and of the shard are in the region that is lost. */
    @Test
    @Tag("slow")
    void learnersTakeOverAndFenceTheOldMajorityWhenItReturns() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "us/b", "us/c", "eu/a").cuttable()) {
            createChat(cluster.startAll(), SurvivalGoal.SURVIVAL_GOAL_ZONE);
            long oldEpoch = publish(cluster, "one", "two");
            eventually("eu-a has the messages", () -> cluster.holds("eu-a", SHARD, 2));
            assertRefused(cluster, "eu-a", lost(cluster, "us-a"), "responds");

            HOME.forEach(node -> cluster.cut(node, "eu-a", true));
            publish(cluster, "lost");
            // The survivor then knows no namespace, because it cannot tell which control entries are committed.
            cluster.stop("eu-a");
            cluster.start("eu-a");
            RecoverResponse done =
                    recover(cluster, "eu-a", RecoverRequest.newBuilder().addLostRegions("us"));

            assertEquals(cluster.id("eu-a").value(), done.getControl().getSource());
            assertEquals("eu", done.getNamespaces(0).getHomeRegion());
            assertTrue(done.getNamespaces(0).getBelowGoal());
            ShardReplica survivor = cluster.node("eu-a").replica(SHARD).orElseThrow();
            assertEquals(done.getShards(0).getEpoch(), survivor.extent(CHANNEL).epoch());
            assertEquals(OptionalLong.of(2), survivor.extent(CHANNEL).sharedWith(oldEpoch));

            cluster.stop("us-c");
            HOME.forEach(node -> cluster.cut(node, "eu-a", false));
            eventually("the old voters stop", () -> cluster.fatal().size() == 2);
            assertEquals(List.of(), cluster.node("us-a").replicas());
            assertFenced(cluster, "us-c");
            cluster.stop("us-a");
            cluster.stop("us-b");
            publish(cluster, "three");
            assertEquals(3, survivor.extent(CHANNEL).lastSerial());

            cluster.wipe("us-c");
            cluster.start("us-c");
            eventually(
                    "us-c is a member again",
                    () -> cluster.node("us-c").control().getNodesCount() == 2);
            cluster.stop("eu-a");
            assertFenced(cluster, "us-a");
        }
    }

    @Test
    void theBestSurvivorContinuesAndKeepsUnconfirmedEntriesInTheNewEpochOnly() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "us/b", "eu/a", "eu/b", "ap/a").cuttable()) {
            createChat(cluster.startAll(), SurvivalGoal.SURVIVAL_GOAL_REGION);
            eventually("us-a leads", () -> cluster.leaderNode(SHARD).equals("us-a"));
            long oldEpoch = publish(cluster, "one");
            eventually("ap-a has the first message", () -> cluster.holds("ap-a", SHARD, 1));
            cluster.stop("ap-a");
            publish(cluster, "two");
            String best = leaveAnEntryUncommitted(cluster);
            cluster.start("ap-a");

            RecoverRequest.Builder request = RecoverRequest.newBuilder().setDryRun(true);
            RecoverResponse plan = recover(cluster, "ap-a", request);
            assertEquals(3, plan.getLostNodesCount());
            assertEquals(cluster.id(best).value(), plan.getShards(0).getSource());
            assertEquals(2, plan.getShards(0).getReplicasCount());
            assertRefused(cluster, "ap-a", request.setDryRun(false), "does not respond");
            recover(cluster, "ap-a", request.addAllLostNodes(plan.getLostNodesList()));

            long newEpoch = publish(cluster, "four");
            assertNotEquals(oldEpoch, newEpoch);
            eventually("ap-a has caught up", () -> cluster.holds("ap-a", SHARD, 4));
            assertEquals(
                    OptionalLong.of(2), cluster.leader(SHARD).extent(CHANNEL).sharedWith(oldEpoch));
            eventually(
                    "both vote", () -> cluster.leader(SHARD).report().voters().size() == 2);
            cluster.awaitEqualReplicas(SHARD);

            RecoverResponse again = recover(cluster, best, request);
            assertFalse(again.hasControl());
            assertEquals(List.of(), again.getShardsList());

            // A second loss, and this time of the source.
            cluster.stop(best);
            recover(cluster, "ap-a", lost(cluster, best));
            publish(cluster, "five");
            ChannelExtent extent = cluster.leader(SHARD).extent(CHANNEL);
            assertEquals(5, extent.lastSerial());
            assertEquals(OptionalLong.of(2), extent.sharedWith(oldEpoch));
            assertEquals(OptionalLong.of(4), extent.sharedWith(newEpoch));
            assertEquals(List.of(), List.copyOf(cluster.fatal()));
        }
    }

    /** Stops all nodes but the leader, which it returns, after the leader alone has got the third message. */
    private static String leaveAnEntryUncommitted(TestCluster cluster) {
        String leader = cluster.leaderNode(SHARD);
        ShardReplica replica = cluster.leader(SHARD);
        List<String> others = Stream.of("us-a", "us-b", "eu-a", "eu-b")
                .filter(node -> !node.equals(leader))
                .toList();
        long last = replica.report().lastIndex();
        others.forEach(node -> cluster.cut(leader, node, true));
        cluster.publishing(SHARD, section(CHANNEL, ByteString.EMPTY, 0, "three"));
        eventually("the leader has the entry", () -> replica.report().lastIndex() > last);
        others.forEach(cluster::stop);
        // A leader would replicate the entry to the next node that starts.
        eventually("the leader has stepped down", () -> !replica.isLeader());
        others.forEach(node -> cluster.cut(leader, node, false));
        return leader;
    }

    private static void createChat(TestCluster cluster, SurvivalGoal goal) {
        cluster.awaitNewestLevel();
        cluster.createNamespace(NamespaceSpec.newBuilder()
                .setName("chat")
                .setShards(1)
                .setSurvivalGoal(goal)
                .build());
    }

    /** Returns the shard's epoch. The first text names the producer, so that a retry is not a new message. */
    private static long publish(TestCluster cluster, String... texts) {
        cluster.publish(SHARD, section(CHANNEL, ByteString.copyFromUtf8("%16s".formatted(texts[0])), 1, texts));
        return cluster.leader(SHARD).extent(CHANNEL).epoch();
    }

    private static RecoverRequest.Builder lost(TestCluster cluster, String node) {
        return RecoverRequest.newBuilder().addLostNodes(cluster.id(node).value());
    }

    private static RecoverResponse recover(TestCluster cluster, String node, RecoverRequest.Builder request) {
        return cluster.node(node).recover(request.build()).join();
    }

    private static void assertRefused(TestCluster cluster, String node, RecoverRequest.Builder request, String text) {
        Throwable refusal = assertThrows(CompletionException.class, () -> recover(cluster, node, request))
                .getCause();
        assertEquals(
                Reason.REASON_RECOVERY_REFUSED,
                ((ReplicationException) refusal).error().getReason());
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
    }

    private static void assertFenced(TestCluster cluster, String node) {
        String refusal = assertThrows(ReplicationException.class, () -> cluster.start(node))
                .getMessage();
        assertTrue(refusal.contains("declared lost"), refusal);
        cluster.stop(node);
    }
}
