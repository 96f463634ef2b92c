package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("slow")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class SleepingShardIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final List<String> NODES = List.of("us-a", "eu-a", "ap-a");

    @TempDir
    Path directory;

    @Test
    void aSleepingShardFailsOverAndReturnsHomeWithoutTraffic() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, "us/a", "eu/a", "ap/a").cuttable().startAll()) {
            fallAsleep(cluster, spec());

            cut(cluster, true);
            eventually("a successor", () -> !cluster.leaderNode(SHARD).equals("us-a"));
            cut(cluster, false);

            eventually("led at home", () -> cluster.leaderNode(SHARD).equals("us-a"));
            awaitSleep(cluster);
            NODES.forEach(node -> assertTrue(cluster.holds(node, SHARD, 1), node));
        }
    }

    @Test
    void messagesOfASleepingShardExpire() throws Exception {
        NamespaceSpec.Builder spec = spec();
        spec.getRetentionBuilder().setAgeMs(20_000);
        try (TestCluster cluster = new TestCluster(directory, "us/a", "eu/a", "ap/a").startAll()) {
            fallAsleep(cluster, spec);

            NODES.forEach(node -> eventually("expired on " + node, () -> cluster.holds(node, SHARD, 0)));
        }
    }

    private static NamespaceSpec.Builder spec() {
        return NamespaceSpec.newBuilder().setName("chat").setShards(1).setHomeRegion("us");
    }

    private static void fallAsleep(TestCluster cluster, NamespaceSpec.Builder spec) {
        cluster.awaitNewestLevel();
        cluster.createNamespace(spec.build());
        eventually("led at home", () -> cluster.leaderNode(SHARD).equals("us-a"));
        cluster.publish(
                SHARD, TestCluster.section("chat:room", ByteString.copyFromUtf8("0123456789abcdef"), 1, "hello"));
        awaitSleep(cluster);
    }

    private static void awaitSleep(TestCluster cluster) {
        eventually(
                "asleep",
                () -> NODES.stream()
                        .allMatch(node -> cluster.metrics(node)
                                .getGauges()
                                .get("shard.replicas_sleeping")
                                .getValue()
                                .equals(1L)));
    }

    private static void cut(TestCluster cluster, boolean on) {
        cluster.cut("us-a", "eu-a", on);
        cluster.cut("us-a", "ap-a", on);
    }
}
