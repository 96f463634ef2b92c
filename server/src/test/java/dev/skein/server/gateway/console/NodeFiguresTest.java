package dev.skein.server.gateway.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.ReplicaStatus;
import dev.skein.proto.admin.v1.ShardStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.NodeVitals;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import dev.skein.server.runtime.metrics.BucketedRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** From a node's metrics, through its vitals, to what the console shows. */
class NodeFiguresTest implements TimeSource {

    private static final NodeStatus NODE =
            NodeStatus.newBuilder().setNode("a").setVersion("registered").build();

    private final MetricRegistry metrics = new BucketedRegistry();
    private final Vitals vitals = new Vitals("1.2", metrics, this);
    private long millis;

    @Override
    public long wallMillis() {
        return millis;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void theClustersRatesAreThoseOfItsLivingNodes() {
        metrics.meter("publish.messages").mark(100);
        metrics.meter("deliver.messages").mark(7);
        NodeVitals busy = sampleAfter(2_000);

        NodeFigures figures = new NodeFigures(
                StatusResponse.getDefaultInstance(),
                List.of(
                        member("a", MemberState.ALIVE, busy),
                        member("b", MemberState.ALIVE, busy),
                        member("c", MemberState.DEAD, busy)));

        assertEquals(
                Map.of("publishedPerSecond", 100.0, "deliveredPerSecond", 7.0, "sessions", 6.0), figures.cluster());
        assertEquals(0, sampleAfter(1_000).getPublishedPerSecond());
    }

    @Test
    void theEarliestCertificateCountsAndItsExpiryMovesOnlyWithARenewal() {
        AtomicLong edge = new AtomicLong(5_000_000);
        metrics.registerGauge("tls.certificate.seconds_left", () -> (9_000_000 - millis) / 1_000);
        metrics.registerGauge("edge.certificate.seconds_left", () -> (edge.get() - millis) / 1_000);

        NodeVitals first = sampleAfter(1_000);
        assertEquals(5_000_000, first.getCertificateExpiresMs());
        assertEquals(first, sampleAfter(1_300));

        edge.set(20_000_000);
        assertEquals(9_000_000, sampleAfter(700).getCertificateExpiresMs());
    }

    @Test
    void percentilesCoverAllNodesAndEndSoonAfterTheLastPublish() {
        metrics.timer("publish.ack").update(Duration.ofMillis(700));
        NodeVitals slow = sampleAfter(1_000);
        IntStream.range(0, 10).forEach(_ -> sampleAfter(1_000));
        NodeVitals idle = sampleAfter(1_000);
        IntStream.range(0, 9).forEach(_ -> metrics.timer("publish.ack").update(Duration.ofMillis(2)));
        NodeVitals fast = sampleAfter(1_000);

        Map<String, Double> lines = Latencies.percentiles(List.of(slow, idle, fast));

        assertEquals(Set.of("ackP50Ms", "ackP99Ms"), lines.keySet());
        assertEquals(2, lines.get("ackP50Ms"), 1);
        assertEquals(750, lines.get("ackP99Ms"), 250);
        assertEquals(Map.of(), Latencies.percentiles(List.of(idle)));
    }

    @Test
    void aDiskOfUnknownSizeIsNotReported() {
        metrics.registerGauge("disk.free_bytes", () -> 1L << 30);
        metrics.registerGauge("disk.total_bytes", () -> -1L);
        assertEquals(NodeVitals.newBuilder().setVersion("1.2").build(), sampleAfter(1_000));
    }

    @Test
    void aNodesLagIsThatOfItsSlowestReplicaThatStays() {
        NamespaceStatus.Builder namespace = NamespaceStatus.newBuilder()
                .setName("chat")
                .addShardStatus(shard(0, "follower", 4))
                .addShardStatus(shard(1, "learner", 90))
                .addShardStatus(shard(2, "leaving", 5_000));

        Map<String, Object> shown = new NodeFigures(
                        StatusResponse.newBuilder().addNamespaces(namespace).build(), List.of())
                .of(NODE);

        assertEquals(90L, shown.get("lagEntries"));
        assertEquals("chat/1", shown.get("lagShard"));
        assertEquals("registered", shown.get("version"), "a node of an earlier release gossips no version");
    }

    private NodeVitals sampleAfter(long elapsedMillis) {
        millis += elapsedMillis;
        vitals.sample();
        return vitals.get();
    }

    private static MemberView member(String node, MemberState state, NodeVitals vitals) {
        return new MemberView(
                MemberRecord.newBuilder()
                        .setNode(node)
                        .setSessions(3)
                        .setVitals(vitals)
                        .build(),
                state,
                0);
    }

    private static ShardStatus.Builder shard(int number, String role, long lag) {
        return ShardStatus.newBuilder()
                .setShard(number)
                .addReplicas(
                        ReplicaStatus.newBuilder().setNode("a").setRole(role).setLag(lag));
    }
}
