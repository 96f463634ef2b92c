package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class ReplicationNodeIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ShardId OTHER_SHARD = new ShardId("chat", 1);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");

    private static final ByteString QUIET_PRODUCER = ByteString.copyFromUtf8("fedcba9876543210");
    private static final int CHANNELS = 1000;

    @TempDir
    Path directory;

    @Test
    void replicatesToEveryRegionAndKeepsSerialsThroughTheLossOfTheLeader() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(2));
            assertEquals(1, serialOf(cluster, 1, "one"));
            assertEquals(2, serialOf(cluster, 2, "two"));
            cluster.awaitEqualReplicas(SHARD);

            String lost = cluster.leaderNode(SHARD);
            cluster.stop(lost);

            assertEquals(3, serialOf(cluster, 3, "three"));
            Receipt retry = cluster.publish(SHARD, section("chat:room", PRODUCER, 2, "two"))
                    .receipts()
                    .get(0);
            assertEquals(2, retry.getSerial());
            assertTrue(retry.getDuplicate());

            cluster.start(lost);
            eventually("back", () -> cluster.node(lost).replica(SHARD).isPresent());
            cluster.awaitEqualReplicas(SHARD);
            assertEquals(3, cluster.dump(lost, SHARD).size());
        }
    }

    @Test
    void aTransferToTheLeaderItselfSucceeds() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(1));
            for (int i = 1; i <= 100; i++) {
                serialOf(cluster, i, "message " + i);
            }

            eventually(
                    "transferred",
                    () -> cluster.leader(SHARD)
                            .transferLeadership(cluster.id(cluster.leaderNode(SHARD)))
                            .handle((done, failure) -> failure == null)
                            .join());
        }
    }

    @Test
    void everythingAcknowledgedIsThereAfterTheWholeClusterStopped() throws Exception {
        try (TestCluster cluster = threeRegions().snapshotEvery(20).startAll()) {
            cluster.createNamespace(spec(1));
            for (int i = 1; i <= 50; i++) {
                serialOf(cluster, i, "message " + i);
            }
            for (String node : new String[] {"us-a", "eu-a", "ap-a"}) {
                cluster.stop(node);
            }
            cluster.startAll();

            Receipt retry = cluster.publish(SHARD, section("chat:room", PRODUCER, 50, "message 50"))
                    .receipts()
                    .get(0);
            assertTrue(retry.getDuplicate());
            assertEquals(50, retry.getSerial());
            assertEquals(51, serialOf(cluster, 51, "message 51"));
            cluster.awaitEqualReplicas(SHARD);
            assertArraysOfSerials(cluster, "ap-a", 51);
        }
    }

    @Test
    void aWipedNodeComesBackUnderANewIdentityAndGetsEverything() throws Exception {
        try (TestCluster cluster = threeRegions().snapshotEvery(10).startAll()) {
            cluster.createNamespace(spec(1));
            for (int i = 1; i <= 40; i++) {
                serialOf(cluster, i, "message " + i);
            }
            cluster.stop("ap-a");
            cluster.wipe("ap-a");
            for (int i = 41; i <= 60; i++) {
                serialOf(cluster, i, "message " + i);
            }
            cluster.start("ap-a");

            eventually("new incarnation known", () -> cluster.registered("ap-a").getStorageIncarnation() > 1);
            eventually(
                    "votes again",
                    () -> cluster.node("ap-a")
                            .replica(SHARD)
                            .map(replica -> replica.report().role())
                            .filter(role -> role == ReplicaRole.FOLLOWER)
                            .isPresent());
            cluster.awaitEqualReplicas(SHARD);
            eventually("all 60 messages are there", () -> cluster.holds("ap-a", SHARD, 60));
            assertArraysOfSerials(cluster, "ap-a", 60);

            for (int i = 61; i <= 80; i++) {
                serialOf(cluster, i, "message " + i);
            }
            eventually("the snapshot that it got makes way for its own", () -> cluster.snapshots("ap-a", SHARD) == 1);
        }
    }

    /** A leader that was elected while another one's newer snapshot was being loaded begins with its own, which is older. */
    @Test
    @Tag("slow")
    void whoseSnapshotIsNewerThanTheLeadersGoesOnFromItsOwn() throws Exception {
        try (TestCluster cluster = threeRegions().snapshotEvery(10).startAll()) {
            cluster.createNamespace(spec(1));
            cluster.awaitEqualReplicas(SHARD);
            eventually("ap-a is registered", () -> registered(cluster, "ap-a", 1));
            cluster.stop("ap-a");
            cluster.wipe("ap-a");
            for (int i = 1; i <= 60; i++) {
                serialOf(cluster, i, "message " + i);
            }
            cluster.start("ap-a");
            eventually("ap-a has everything", () -> cluster.holds("ap-a", SHARD, 60));

            assertAgreesAboutTheBeginning(cluster, "ap-a");
            assertEquals(61, serialOf(cluster, 61, "message 61"));
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    /** A leader that got no answer to its last entries doesn't know that its follower has them, and has made snapshots of them. */
    @Test
    void whoHasMoreThanItsLeaderKnowsAgreesThoughItNoLongerHasTheEntries() throws Exception {
        try (TestCluster cluster = threeRegions().snapshotEvery(10).startAll()) {
            cluster.createNamespace(spec(1));
            for (int i = 1; i <= 60; i++) {
                serialOf(cluster, i, "message " + i);
            }
            cluster.awaitEqualReplicas(SHARD);
            eventually("led at home", () -> cluster.leaderNode(SHARD).equals("us-a"));
            assertAgreesAboutTheBeginning(cluster, "eu-a");
            assertAgreesAboutTheBeginning(cluster, "ap-a");
            assertEquals(61, serialOf(cluster, 61, "message 61"));
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    private static void assertAgreesAboutTheBeginning(TestCluster cluster, String node) {
        NodeImpl follower = (NodeImpl) List.copyOf(NodeManager.getInstance().getNodesByGroupId("chat--0")).stream()
                .filter(replica -> replica.getNodeId()
                        .getPeerId()
                        .getIp()
                        .equals(cluster.id(node).value()))
                .findFirst()
                .orElseThrow();
        // It refuses for a moment while a snapshot truncates its log, and a leader then asks again.
        eventually(node + " agrees", () -> agreesAboutTheBeginning(cluster, follower));
    }

    private static boolean agreesAboutTheBeginning(TestCluster cluster, NodeImpl follower) {
        ReplicaReport leader = cluster.leader(SHARD).report();
        PeerId known = follower.getLeaderId();
        if (known == null || known.equals(follower.getServerId())) {
            return false;
        }
        AppendEntriesResponse response = (AppendEntriesResponse) follower.handleAppendEntriesRequest(
                AppendEntriesRequest.newBuilder()
                        .setGroupId("chat--0")
                        .setServerId(known.toString())
                        .setPeerId(follower.getServerId().toString())
                        .setTerm(leader.term())
                        .setPrevLogIndex(5)
                        .setPrevLogTerm(1)
                        .setCommittedIndex(5)
                        .build(),
                null);
        return response.getSuccess();
    }

    @Test
    @Tag("slow")
    void aQuietChannelDoesNotKeepTheLogAndAWipedNodeGetsWhatIsLeft() throws Exception {
        try (TestCluster cluster = threeRegions().snapshotEvery(100).startAll()) {
            cluster.createNamespace(spec(1).toBuilder()
                    .setRetention(Retention.newBuilder().setMessagesPerChannel(2))
                    .build());
            cluster.publish(SHARD, section("chat:quiet", QUIET_PRODUCER, 1, "still here"));
            String large = "x".repeat(20_000);
            for (int i = 1; i <= 1_000; i++) {
                serialOf(cluster, i, large);
            }
            eventually("the log shrinks", () -> cluster.logBytes("us-a") < 10 << 20);

            cluster.stop("ap-a");
            cluster.wipe("ap-a");
            cluster.start("ap-a");
            eventually("has what is left", () -> cluster.holds("ap-a", SHARD, 3));
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    @Test
    @Tag("slow")
    void aWipedNodeWithMuchStateToGetThroughANarrowWireVotesAgain() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(1));
            cluster.awaitEqualReplicas(SHARD);
            eventually("ap-a is registered", () -> registered(cluster, "ap-a", 1));
            cluster.stop("ap-a");
            cluster.wipe("ap-a");
            for (int i = 0; i < 40; i++) {
                cluster.publish(SHARD, toManyChannels(i));
            }
            // A log is kept from the snapshot before the last one on.
            for (int sequence = 1; sequence <= 2; sequence++) {
                serialOf(cluster, 40L * CHANNELS + sequence, "after " + sequence);
                cluster.awaitEqualReplicas(SHARD);
                for (String node : List.of("us-a", "eu-a")) {
                    cluster.node(node).replica(SHARD).orElseThrow().snapshot().join();
                }
            }
            // The state takes many seconds, and the election timeout is half a second.
            cluster.startBehindNarrowWire("ap-a", 250_000);
            eventually("its new storage is registered", () -> registered(cluster, "ap-a", 2));
            cluster.awaitEqualReplicas(SHARD);
            eventually(
                    "votes again",
                    () -> cluster.node("ap-a")
                            .replica(SHARD)
                            .map(replica -> replica.report().role())
                            .filter(role -> role == ReplicaRole.FOLLOWER)
                            .isPresent());
        }
    }

    /** What is sent anew for being late makes a busy node busier. Two shards have more to send than a link keeps. A new leader may send some again. */
    @Test
    @Tag("slow")
    void aFollowerThatIsLateGetsEachEntryOnce() throws Exception {
        try (TestCluster cluster = threeRegions().electionTimeout(2_000)) {
            cluster.offerAll();
            cluster.begin("us-a", "eu-a");
            cluster.startBehindNarrowWire("ap-a", 10 << 20);
            cluster.createNamespace(spec(2));
            cluster.awaitEqualReplicas(SHARD);
            cluster.awaitEqualReplicas(OTHER_SHARD);
            eventually("led at home", () -> cluster.node("us-a").leaderships() == 2);
            String large = "x".repeat(500_000);
            int rounds = 75;
            double bytesMax = 1.2 * 2 * rounds * large.length();
            // A stall of the whole JVM ends terms, and entries are then rightly sent again. Lateness alone must not.
            long carried = Long.MAX_VALUE;
            long terms = 0;
            for (int attempt = 0; attempt < 3 && carried >= bytesMax && terms != terms(cluster); attempt++) {
                terms = terms(cluster);
                long before = cluster.carried();
                for (int i = attempt * rounds + 1; i <= (attempt + 1) * rounds; i++) {
                    cluster.publish(SHARD, section("chat:room", PRODUCER, i, large));
                    cluster.publish(OTHER_SHARD, section("chat:other", PRODUCER, i, large));
                }
                cluster.awaitEqualReplicas(SHARD);
                cluster.awaitEqualReplicas(OTHER_SHARD);
                carried = cluster.carried() - before;
            }
            assertTrue(carried < bytesMax, "carried " + carried);
        }
    }

    private static long terms(TestCluster cluster) {
        return cluster.leader(SHARD).report().term()
                + cluster.leader(OTHER_SHARD).report().term();
    }

    @Test
    void leadershipReturnsToTheHomeRegion() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(1).toBuilder().setHomeRegion("eu").build());
            eventually("led at home", () -> cluster.leaderNode(SHARD).equals("eu-a"));

            cluster.stop("eu-a");
            assertNotEquals("eu-a", cluster.leaderNode(SHARD));
            cluster.start("eu-a");

            eventually("led at home again", () -> cluster.leaderNode(SHARD).equals("eu-a"));
            assertEquals(1, serialOf(cluster, 1, "one"));
        }
    }

    @Test
    @Tag("slow")
    void aLeaderWhomOneVoterCannotHearMakesWayForOneWhomAllHear() throws Exception {
        try (TestCluster cluster = threeRegions().cuttable().startAll()) {
            cluster.createNamespace(spec(1));
            eventually("led at home", () -> cluster.leaderNode(SHARD).equals("us-a"));
            serialOf(cluster, 1, "before");
            cluster.awaitEqualReplicas(SHARD);

            cluster.cut("us-a", "eu-a", true);
            eventually(
                    "led from where all are heard",
                    () -> cluster.leaderNode(SHARD).equals("ap-a"));
            serialOf(cluster, 2, "meanwhile");
            cluster.awaitEqualReplicas(SHARD);

            cluster.cut("us-a", "eu-a", false);
            eventually("led at home again", () -> cluster.leaderNode(SHARD).equals("us-a"));
            assertArraysOfSerials(cluster, "eu-a", 2);
        }
    }

    @Test
    void aDrainedNodeGivesItsLeadershipsAway() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(3));
            eventually("led at home", () -> cluster.node("us-a").leaderships() == 3);

            cluster.node("us-a").drain(true);

            // The count is also 0 for a moment if the node has only lost its leaderships, and may win them back.
            eventually(
                    "led by the others",
                    () -> cluster.node("eu-a").leaderships()
                                    + cluster.node("ap-a").leaderships()
                            == 3);
            eventually("drained", () -> cluster.node("us-a").leaderships() == 0);
            assertEquals(1, serialOf(cluster, 1, "one"));
            assertFalse(cluster.leaderNode(SHARD).equals("us-a"));
        }
    }

    @Test
    void aFounderThatLostItsDiskWhileAllWereDownDoesNotVoteUnderItsOldName() throws Exception {
        try (TestCluster cluster = threeRegions().startAll()) {
            cluster.createNamespace(spec(1));
            for (int i = 1; i <= 10; i++) {
                serialOf(cluster, i, "message " + i);
            }
            cluster.awaitEqualReplicas(SHARD);
            for (String node : new String[] {"us-a", "eu-a", "ap-a"}) {
                cluster.stop(node);
            }
            cluster.wipe("eu-a");
            cluster.startAll();

            eventually(
                    "a new incarnation of eu-a",
                    () -> cluster.registered("eu-a").getStorageIncarnation() > 1);
            assertEquals(11, serialOf(cluster, 11, "message 11"));
            eventually("all messages on eu-a", () -> cluster.holds("eu-a", SHARD, 11));
        }
    }

    @Test
    @Tag("slow")
    void shardsMoveToAnotherHomeWhilePublishingGoesOn() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, "us/a", "us/b", "eu/a", "eu/b", "ap/a", "ap/b").startAll()) {
            cluster.createNamespace(spec(1));
            long sequence = 0;
            for (; sequence < 20; sequence++) {
                serialOf(cluster, sequence + 1, "before " + sequence);
            }

            cluster.alterNamespace(
                    AlterNamespaceRequest.newBuilder().setName("chat").setHomeRegion("ap"));
            long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (!isAtHome(cluster, "ap")) {
                assertTrue(System.nanoTime() < until, "not moved: " + cluster.reports(SHARD));
                assertEquals(sequence + 1, serialOf(cluster, ++sequence, "during"));
            }
            assertEquals(sequence + 1, serialOf(cluster, ++sequence, "after"));

            int messages = (int) sequence;
            for (String node : new String[] {"ap-a", "ap-b", "us-a", "us-b"}) {
                eventually("all on " + node, () -> cluster.holds(node, SHARD, messages));
            }
        }
    }

    /** Its new members don't have everything yet, so it lives by the votes of those that are to go. */
    @Test
    void aShardKeepsItsQuorumWhenItsMembersRestartWhileItMoves() throws Exception {
        String[] old = {"us-a", "us-b", "us-c"};
        try (TestCluster cluster =
                new TestCluster(directory, "us/a", "us/b", "us/c", "eu/a", "eu/b", "eu/c").startAll()) {
            cluster.createNamespace(NamespaceSpec.newBuilder()
                    .setName("chat")
                    .setShards(1)
                    .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                    .setHomeRegion("us")
                    .build());
            assertEquals(1, serialOf(cluster, 1, "before"));
            // The balancer would not begin a move to a node that is down.
            ControlCommand.Builder pause = ControlCommand.newBuilder();
            pause.getConfigureBalancerBuilder().setPaused(true);
            cluster.propose(pause);
            cluster.stop("eu-c");
            Namespace chat = cluster.node("us-a").control().getNamespaces(0);
            ShardPlacement.Builder from =
                    chat.getPlacements(0).toBuilder().clearBirthVoters().clearBirthLearners();
            ControlCommand.Builder move = ControlCommand.newBuilder();
            move.getMoveShardsBuilder()
                    .addMovesBuilder()
                    .setNamespace("chat")
                    .setEpoch(chat.getEpoch())
                    .setVersion(chat.getVersion())
                    .setFrom(from)
                    .getToBuilder()
                    .addAllVoters(Stream.of("eu-a", "eu-b", "eu-c")
                            .map(node -> cluster.id(node).value())
                            .toList());
            cluster.propose(move);
            eventually(
                    "all know",
                    () -> Stream.of(old)
                            .allMatch(node ->
                                    cluster
                                            .node(node)
                                            .control()
                                            .getNamespaces(0)
                                            .getPlacements(0)
                                            .getVotersList()
                                            .stream()
                                            .allMatch(voter -> voter.startsWith("eu"))));
            for (String node : old) {
                cluster.stop(node);
            }
            cluster.offer(old);
            cluster.begin(old);

            assertEquals(2, serialOf(cluster, 2, "after"));
        }
    }

    private static boolean isAtHome(TestCluster cluster, String region) {
        ReplicaReport leader = cluster.leader(SHARD).report();
        long atHome = leader.voters().stream()
                .filter(node -> node.value().startsWith(region))
                .count();
        return leader.leader().isPresent()
                && leader.leader().get().value().startsWith(region)
                && leader.voters().size() == 5
                && atHome == 2;
    }

    private TestCluster threeRegions() throws Exception {
        return new TestCluster(directory, "us/a", "eu/a", "ap/a");
    }

    private static NamespaceSpec spec(int shards) {
        return NamespaceSpec.newBuilder().setName("chat").setShards(shards).build();
    }

    private static boolean registered(TestCluster cluster, String node, long incarnationMin) {
        NodeRecord record = cluster.registered(node);
        return !record.getStorageId().isEmpty() && record.getStorageIncarnation() >= incarnationMin;
    }

    /** One message to each of so many channels that nothing was published to before. */
    private static PublishSection toManyChannels(int part) {
        PublishSection.Builder section =
                PublishSection.newBuilder().setProducer(PRODUCER).setFirstSequence(part * CHANNELS + 1L);
        for (int channel = 0; channel < CHANNELS; channel++) {
            section.addChannels(section("chat:room-" + part + "-" + channel, PRODUCER, 0, "text")
                    .getChannels(0));
        }
        return section.build();
    }

    private static long serialOf(TestCluster cluster, long sequence, String text) {
        return cluster.publish(SHARD, section("chat:room", PRODUCER, sequence, text))
                .receipts()
                .get(0)
                .getSerial();
    }

    private static void assertArraysOfSerials(TestCluster cluster, String node, int count) {
        assertEquals(
                LongStream.rangeClosed(1, count).boxed().toList(),
                cluster.dump(node, SHARD).stream().map(row -> row.serial()).toList());
    }
}
