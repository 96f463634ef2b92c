package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.DiskReport.Condition;
import dev.skein.replication.DiskRules;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Disks that stand still, are full, or fail, under the nodes of one process. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class SickDiskIT {

    /** A stall can block the process's two election timer threads, so tests that stall a disk run alone. */
    private static final String ELECTION_TIMERS = "election timers";

    private static final int SHARDS = 12;
    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final String PLENTY = "free=" + (1L << 40);

    /** Of 700 KiB each: more than the 4 MiB of uncommitted entries with which JRaft's own limit would refuse the next leader's first. */
    private static final int LARGE_ENTRIES = 6;

    private static final DiskRules QUICK = new DiskRules(Duration.ofMillis(500), Duration.ZERO, 1 << 20);

    /** In the proportions of the defaults: a nearly full disk can still copy live records out of dead segments. */
    private static final DiskRules ROOM_TO_COPY = new DiskRules(Duration.ofMinutes(1), Duration.ZERO, 64 << 20);

    private static final String NEARLY_FULL = "free=" + (20 << 20);

    @TempDir
    Path directory;

    @Test
    @ResourceLock(ELECTION_TIMERS)
    @Tag("slow")
    void aLeaderWhoseDiskStandsStillGivesAllItsShardsUpAndTakesPartAgainAfterwards() throws Exception {
        try (TestCluster cluster = started(QUICK)) {
            publishEverywhere(cluster, 1);
            String sick = awaitHome(cluster);

            cluster.disk(sick, "stall");
            eventually("the stall is noticed", () -> cluster.node(sick).disk().condition() == Condition.STALLED);
            publishEverywhere(cluster, 2);
            publishEverywhere(cluster, 3);

            assertEquals(Condition.STALLED, cluster.node(sick).disk().condition());
            assertEquals(0, cluster.node(sick).leaderships());
            assertNotEquals(sick, cluster.leaderNode(SHARD));
            cluster.disk(sick, "");
            allShards().forEach(cluster::awaitEqualReplicas);
            eventually("leaderships go home", () -> cluster.node(sick).leaderships() == SHARDS);
            publishEverywhere(cluster, 4);
            assertTrue(cluster.fatal().isEmpty(), cluster.fatal()::toString);
        }
    }

    @Test
    @ResourceLock(ELECTION_TIMERS)
    void aFollowerWhoseDiskStandsStillCostsNobodyAnything() throws Exception {
        try (TestCluster cluster = started(QUICK)) {
            publishEverywhere(cluster, 1);
            String leader = awaitHome(cluster);
            long term = cluster.leader(SHARD).report().term();
            String sick = "ap-a";

            cluster.disk(sick, "stall");
            eventually("noticed", () -> cluster.node(sick).disk().isStalled());
            publishEverywhere(cluster, 2);
            cluster.disk(sick, "");
            allShards().forEach(cluster::awaitEqualReplicas);

            assertEquals(leader, cluster.leaderNode(SHARD));
            assertEquals(term, cluster.leader(SHARD).report().term(), "nobody stood for election");
        }
    }

    @Test
    @ResourceLock(ELECTION_TIMERS)
    void aReplicaThatWaitsForTheDiskWithItsVoteSaysHowItIsAllTheSame() throws Exception {
        DiskRules patient = new DiskRules(Duration.ofMinutes(10), Duration.ZERO, 1 << 20);
        try (TestCluster cluster = started(patient)) {
            publishEverywhere(cluster, 1);
            awaitHome(cluster);
            String sick = "eu-a";

            cluster.disk(sick, "stall");
            cluster.leader(SHARD).transferLeadership(cluster.id(sick)).get(10, TimeUnit.SECONDS);
            try {
                // JRaft holds the group's lock from here on, and who asks for the lock waits with it.
                assertTimeoutPreemptively(
                        Duration.ofSeconds(60),
                        () -> eventually(
                                "it stands", () -> report(cluster, sick).role() == ReplicaRole.CANDIDATE));
                assertEquals(3, report(cluster, sick).voters().size());
                publishEverywhere(cluster, 2);
            } finally {
                cluster.disk(sick, "");
            }
            allShards().forEach(cluster::awaitEqualReplicas);
        }
    }

    @Test
    @ResourceLock(ELECTION_TIMERS)
    @Tag("slow")
    void whatALeaderLeftUncommittedIsCommittedByTheNextOneHoweverMuchItIs() throws Exception {
        DiskRules patient = new DiskRules(Duration.ofMinutes(10), Duration.ZERO, 1 << 20);
        // The leader must last until it has sent everything: stalled followers cannot elect it again.
        try (TestCluster cluster = started(configured(patient).electionTimeout(2_000))) {
            publishEverywhere(cluster, 1);
            String leader = awaitHome(cluster);
            long committed = report(cluster, leader).lastIndex();

            List<String> others = List.of("eu-a", "ap-a");
            for (String other : others) {
                cluster.disk(other, "stall");
            }
            String large = "x".repeat(700 << 10);
            try {
                for (int sequence = 2; sequence < 2 + LARGE_ENTRIES; sequence++) {
                    cluster.publishing(SHARD, section("chat:room-0", PRODUCER, sequence, large));
                }
                eventually(
                        "sent to the others",
                        () -> others.stream()
                                .allMatch(other -> report(cluster, other).lastIndex() >= committed + LARGE_ENTRIES));
                cluster.stop(leader);
            } finally {
                for (String other : others) {
                    cluster.disk(other, PLENTY);
                }
            }

            int all = 2 + LARGE_ENTRIES;
            assertEquals(
                    all,
                    cluster.publish(SHARD, section("chat:room-0", PRODUCER, all, "last"))
                            .receipts()
                            .get(0)
                            .getSerial());
            cluster.awaitEqualReplicas(SHARD);
        }
    }

    @Test
    @ResourceLock(ELECTION_TIMERS)
    void aStallThatDoesNotEndEndsTheNodeWithTheReason() throws Exception {
        DiskRules rules = new DiskRules(Duration.ofMillis(300), Duration.ofMillis(900), 1 << 20);
        try (TestCluster cluster = started(rules)) {
            String sick = cluster.leaderNode(SHARD);
            cluster.disk(sick, "stall");
            eventually("told", () -> !cluster.fatal().isEmpty());
            assertTrue(
                    cluster.fatal().peek().startsWith("storage: a write or sync in progress: "),
                    cluster.fatal()::toString);
            assertTrue(cluster.fatal().peek().endsWith("s (expected: less than 0.3 s)"), cluster.fatal()::toString);
            cluster.disk(sick, "");
        }
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    @Tag("slow")
    void aNearlyFullLeaderHandsOverToOneWithRoomAndAFullFollowerTakesNothing() throws Exception {
        try (TestCluster cluster = started(QUICK)) {
            publishEverywhere(cluster, 1);
            String full = cluster.leaderNode(SHARD);

            cluster.disk(full, "free=1000");
            eventually("handed over", () -> cluster.node(full).leaderships() == 0);
            long last = report(cluster, full).lastIndex();
            publishEverywhere(cluster, 2);
            assertEquals(Condition.FULL, cluster.node(full).disk().condition());
            eventually(
                    "the others are ahead",
                    () -> cluster.leader(SHARD).report().lastIndex()
                            > report(cluster, full).lastIndex());
            assertTrue(report(cluster, full).lastIndex() <= last + 1, "it adds nothing to its log");

            cluster.disk(full, PLENTY);
            allShards().forEach(cluster::awaitEqualReplicas);
            assertTrue(allShards().stream()
                    .noneMatch(shard -> cluster.node(full)
                                    .replica(shard)
                                    .orElseThrow()
                                    .report()
                                    .role()
                            == ReplicaRole.FENCED));
        }
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    void whenNobodyHasRoomPublishesAreRefusedWithTheBytesUntilThereIsRoom() throws Exception {
        try (TestCluster cluster = started(QUICK)) {
            publishEverywhere(cluster, 1);
            for (String node : List.of("us-a", "eu-a", "ap-a")) {
                cluster.disk(node, "free=900000");
            }
            AtomicReference<PublishOutcome.Refused> refusal = new AtomicReference<>();
            eventually("refused", () -> {
                PublishOutcome outcome = cluster.publishOnce(SHARD, section("chat:room-0", PRODUCER, 2, "two"));
                boolean full = outcome instanceof PublishOutcome.Refused refused
                        && refused.error().getReason() == Reason.REASON_DISK_FULL;
                if (full) {
                    refusal.set((PublishOutcome.Refused) outcome);
                }
                return full;
            });
            String text = refusal.get().error().getText();
            assertTrue(text.contains("bytes free: 900000 (expected: at least 1572864)"), text);

            for (String node : List.of("us-a", "eu-a", "ap-a")) {
                cluster.disk(node, PLENTY);
            }
            assertEquals(
                    2,
                    cluster.publish(SHARD, section("chat:room-0", PRODUCER, 2, "two"))
                            .receipts()
                            .get(0)
                            .getSerial());
        }
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    @Tag("slow")
    void whatRetentionTookMakesRoomOnANearlyFullDisk() throws Exception {
        try (TestCluster cluster = started(ROOM_TO_COPY)) {
            for (int i = 1; i <= 20; i++) {
                cluster.publish(SHARD, section("chat:room", PRODUCER, i, "x".repeat(400 << 10)));
            }
            long full = cluster.logBytes("us-a");
            cluster.disk("us-a", NEARLY_FULL);
            cluster.alterNamespace(AlterNamespaceRequest.newBuilder()
                    .setName("chat")
                    .setRetention(Retention.newBuilder().setAgeMs(1_000)));
            eventually("all too old", () -> cluster.dump("us-a", SHARD).isEmpty());
            assertTrue(full > 6 << 20, () -> full + " bytes");

            eventually("the log shrinks", () -> cluster.logBytes("us-a") < full / 2);
        }
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    @Tag("slow")
    void whatLiesBehindAQuietChannelsMessageMakesRoomToo() throws Exception {
        try (TestCluster cluster = started(ROOM_TO_COPY)) {
            cluster.alterNamespace(AlterNamespaceRequest.newBuilder()
                    .setName("chat")
                    .setRetention(Retention.newBuilder().setMessagesPerChannel(2)));
            cluster.publish(SHARD, section("chat:quiet", PRODUCER, 1, "still here"));
            for (int i = 2; i <= 121; i++) {
                // Entries are looked at again when others follow.
                cluster.publish(SHARD, section("chat:room", PRODUCER, i, "x".repeat(i <= 21 ? 400 << 10 : 1)));
            }
            long full = cluster.logBytes("us-a");
            assertTrue(full > 6 << 20, () -> full + " bytes");

            cluster.disk("us-a", NEARLY_FULL);
            eventually("the log shrinks", () -> cluster.logBytes("us-a") < full / 2);
        }
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    void aFailedSyncEndsTheNodeAndItsRestartHasWhatWasAcknowledged() throws Exception {
        endsAndComesBack("fail-sync", "Input/output error");
    }

    @Test
    @ResourceLock(value = ELECTION_TIMERS, mode = ResourceAccessMode.READ)
    @Tag("slow")
    void aDiskThatIsFullAllTheSameEndsTheNodeAndItsRestartHasWhatWasAcknowledged() throws Exception {
        endsAndComesBack("no-space", "No space left on device");
    }

    private void endsAndComesBack(String word, String reason) throws Exception {
        try (TestCluster cluster = started(QUICK)) {
            publishEverywhere(cluster, 1);
            String broken = cluster.leaderNode(SHARD);

            cluster.disk(broken, word);
            eventually("told", () -> !cluster.fatal().isEmpty());
            assertTrue(cluster.fatal().peek().contains(reason), cluster.fatal()::toString);
            cluster.stop(broken);
            publishEverywhere(cluster, 2);

            cluster.disk(broken, "");
            cluster.start(broken);
            assertTrue(cluster.node(broken).quarantined().isEmpty());
            eventually(
                    "back",
                    () -> allShards().stream()
                            .allMatch(
                                    shard -> cluster.node(broken).replica(shard).isPresent()));
            allShards().forEach(cluster::awaitEqualReplicas);
            assertEquals(2, cluster.dump(broken, SHARD).size());
        }
    }

    /** Leaders move home at first; whoever has all of them keeps them. */
    private static String awaitHome(TestCluster cluster) {
        eventually("all led at home", () -> allShards().stream().allMatch(shard -> leads(cluster, shard)));
        // A follower whose disk stalls before it has caught up cannot take over.
        allShards().forEach(cluster::awaitEqualReplicas);
        return "us-a";
    }

    private static boolean leads(TestCluster cluster, ShardId shard) {
        return cluster.node("us-a").replica(shard).orElseThrow().report().role() == ReplicaRole.LEADER;
    }

    private static ReplicaReport report(TestCluster cluster, String node) {
        return cluster.node(node).replica(SHARD).orElseThrow().report();
    }

    private TestCluster started(DiskRules rules) throws IOException {
        return started(configured(rules));
    }

    private TestCluster configured(DiskRules rules) throws IOException {
        return new TestCluster(directory, "us/a", "eu/a", "ap/a").diskRules(rules);
    }

    private static TestCluster started(TestCluster cluster) throws IOException {
        cluster.startAll();
        for (String node : List.of("us-a", "eu-a", "ap-a")) {
            // Whatever this machine's disk has.
            cluster.disk(node, PLENTY);
        }
        cluster.awaitNewestLevel();
        cluster.createNamespace(
                NamespaceSpec.newBuilder().setName("chat").setShards(SHARDS).build());
        eventually(
                "every shard has its replicas",
                () -> allShards().stream()
                        .allMatch(shard -> cluster.leader(shard)
                                .report()
                                .voters()
                                .containsAll(List.of(cluster.id("us-a"), cluster.id("eu-a"), cluster.id("ap-a")))));
        return cluster;
    }

    private static List<ShardId> allShards() {
        return IntStream.range(0, SHARDS)
                .mapToObj(number -> new ShardId("chat", number))
                .toList();
    }

    private static void publishEverywhere(TestCluster cluster, long sequence) {
        for (ShardId shard : allShards()) {
            String channel = "chat:room-" + shard.number();
            long serial = cluster.publish(shard, section(channel, PRODUCER, sequence, "message " + sequence))
                    .receipts()
                    .get(0)
                    .getSerial();
            assertEquals(sequence, serial);
        }
    }
}
