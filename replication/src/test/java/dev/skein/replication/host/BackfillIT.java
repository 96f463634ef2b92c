package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class BackfillIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final int MESSAGES = 300;
    private static final String WIPED = "ap-a";

    @TempDir
    Path directory;

    @Test
    void aWipedReplicaServesTheNewestFirstFromItsNeighbourAndResumesFromAnotherSource() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "us/b", "ap/a", "ap/b", "eu/a").startAll()) {
            fill(cluster);
            cluster.stop(WIPED);
            cluster.wipe(WIPED);
            cluster.catchUpRate(128 << 10).start(WIPED);

            eventually("a third is fetched from the neighbour", () -> {
                CatchUpReport report = progress(cluster);
                return report.entriesMissing() < MESSAGES * 2 / 3
                        && report.source().equals(Optional.of(cluster.id("ap-b")));
            });
            ShardReplica replica = cluster.node(WIPED).replica(SHARD).orElseThrow();
            assertEquals(1, replica.read(one(MESSAGES - 40)).messages().size());
            ReplicationException refused = assertThrows(ReplicationException.class, () -> replica.read(one(1)));
            assertEquals(Reason.REASON_NO_REPLICA, refused.error().getReason());
            assertFalse(replica.isWhole());

            long missing = progress(cluster).entriesMissing();
            cluster.stop(WIPED);
            cluster.stop("ap-b");
            cluster.catchUpRate(1 << 30).start(WIPED);

            eventually("everything is here", () -> cluster.holds(WIPED, SHARD, MESSAGES));
            assertTrue(fetched(cluster) <= missing, fetched(cluster) + " entries fetched for " + missing);
            assertEquals(CatchUpReport.NONE, progress(cluster));
        }
    }

    /** An election appends a configuration entry, and on a quiet shard no command follows it. */
    @Test
    @Tag("slow")
    void aWipedReplicaOfAQuietShardBecomesCompleteFromASnapshotThatEndsInAConfigurationEntry() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, "us/a", "eu/a", "ap/a").startAll()) {
            cluster.awaitNewestLevel();
            cluster.createNamespace(
                    NamespaceSpec.newBuilder().setName("chat").setShards(1).build());
            cluster.publish(SHARD, section("chat:room", PRODUCER, 1, "one"));
            cluster.stop(WIPED);
            cluster.wipe(WIPED);
            snapshotEverywhere(cluster);
            String former = cluster.leaderNode(SHARD);
            cluster.node(former).drain(true);
            eventually("another node leads", () -> !cluster.leaderNode(SHARD).equals(former));
            snapshotEverywhere(cluster);

            cluster.start(WIPED);

            eventually("it is complete", () -> cluster.holds(WIPED, SHARD, 1));
            cluster.stop(WIPED);
            cluster.start(WIPED);
            cluster.publish(SHARD, section("chat:room", PRODUCER, 2, "two"));
            eventually("it follows", () -> cluster.holds(WIPED, SHARD, 2));
            assertEquals(cluster.dump(former, SHARD), cluster.dump(WIPED, SHARD));
        }
    }

    private static void snapshotEverywhere(TestCluster cluster) {
        cluster.awaitEqualReplicas(SHARD);
        for (String node : List.of("us-a", "eu-a")) {
            ShardReplica replica = cluster.node(node).replica(SHARD).orElseThrow();
            eventually(
                    "a snapshot on " + node,
                    () -> replica.snapshot()
                            .handle((done, busy) -> busy == null)
                            .join());
        }
    }

    private static void fill(TestCluster cluster) {
        cluster.createNamespace(NamespaceSpec.newBuilder()
                .setName("chat")
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_REGION)
                .setHomeRegion("us")
                .setVoters(5)
                .build());
        String text = "x".repeat(4_000);
        for (int sequence = 1; sequence <= MESSAGES; sequence++) {
            cluster.publish(SHARD, section("chat:room", PRODUCER, sequence, text));
        }
        cluster.awaitEqualReplicas(SHARD);
        // Any of them may lead later. The second call releases the Raft log, so that a wiped replica needs a snapshot.
        for (String node : List.of("us-a", "us-b", "ap-b", "eu-a")) {
            ShardReplica replica = cluster.node(node).replica(SHARD).orElseThrow();
            replica.snapshot().join();
            replica.snapshot().join();
            eventually(node + " has to send a snapshot", () -> replica.report().firstIndex() > 200);
        }
    }

    private static ChannelQuery one(long serial) {
        return ChannelQuery.forward("chat:room", serial, 1, 1 << 20);
    }

    private static CatchUpReport progress(TestCluster cluster) {
        return cluster.node(WIPED)
                .replica(SHARD)
                .map(ShardReplica::catchUpReport)
                .orElse(CatchUpReport.NONE);
    }

    private static long fetched(TestCluster cluster) {
        return cluster.metrics(WIPED).getMeters((name, meter) -> name.startsWith("catchup.entries")).values().stream()
                .mapToLong(meter -> meter.getCount())
                .sum();
    }
}
