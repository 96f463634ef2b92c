package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.mebibytes;
import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import dev.skein.benchmarks.age.Finding.Verdict;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.benchmarks.workload.Publisher;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.core.FileTree;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Gauges;
import dev.skein.local.wan.Cut;
import dev.skein.local.wan.WanRemote;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Wipes the farthest node of a filled cluster and lets it catch up over the WAN, with its link cut twice. */
final class WipedReplica {

    private static final int PER_SECOND = 200;
    private static final int IN_FLIGHT_MAX = 10_000;
    private static final int CUTS = 2;

    /** Long enough for both ends to give up their connections. */
    private static final Duration CUT = Duration.ofSeconds(10);

    private static final Duration WARMUP = Duration.ofSeconds(5);
    private static final Duration BASELINE = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration STALL_MAX = Duration.ofMinutes(5);

    /** Starting again after each cut would transfer twice as much as needed. */
    private static final double TRANSFER_FACTOR_MAX = 1.3;

    private final Run run;
    private final RestartableSkein cluster;
    private final WanRemote wan;
    private final NodeRecord node;
    private int cuts;

    private WipedReplica(Run run, RestartableSkein cluster, WanRemote wan) {
        this.run = run;
        this.cluster = cluster;
        this.wan = wan;
        this.node = cluster.nodes().get(2);
    }

    static void measure(Run run, RestartableSkein cluster) throws IOException {
        run.say("restarting behind the WAN emulator");
        cluster.kill();
        try (WanRemote wan = cluster.startOverWan(run.plan().jvmFlags())) {
            cluster.awaitLedAtHome();
            try (Publisher publisher = new Publisher(
                    cluster.connect(IN_FLIGHT_MAX), Clusters.CHANNELS, History.PAYLOAD_BYTES, IN_FLIGHT_MAX)) {
                new WipedReplica(run, cluster, wan).measure(publisher);
            }
        }
    }

    private void measure(Publisher publisher) throws IOException {
        publisher.go(PER_SECOND);
        Waiting.pass(WARMUP);
        publisher.startMeasuring();
        Waiting.pass(BASELINE);
        Latencies before = publisher.latencies();

        ServerProcess server = cluster.servers().get(2);
        server.kill();
        // The store is rebuilt from the other two, and is not transferred.
        long held = Gauges.diskBytes(cluster.data(node).resolve("log"))
                + Gauges.diskBytes(cluster.data(node).resolve("groups"));
        FileTree.delete(cluster.data(node));
        long receivedBefore = received();
        long ackedBefore = publisher.acked();
        publisher.startMeasuring();
        long started = System.nanoTime();
        server.restart();
        catchUp(receivedBefore, held);
        double seconds = secondsSince(started);
        long transferred = received() - receivedBefore;
        publisher.drain();
        reportTransfer(held + (publisher.acked() - ackedBefore) * History.PAYLOAD_BYTES, transferred, seconds);
        reportLatency(before, publisher.latencies(), publisher.failed());
    }

    private void catchUp(long receivedBefore, long needed) throws IOException {
        long advancedNanos = System.nanoTime();
        long saidTenths = 0;
        try (SkeinClient client = cluster.client(node)) {
            while (!isWhole(client)) {
                long bytes = received() - receivedBefore;
                if (bytes * 10 / needed > saidTenths) {
                    saidTenths = bytes * 10 / needed;
                    advancedNanos = System.nanoTime();
                    run.say(text("%,.0f of %,.0f MiB received", mebibytes(bytes), mebibytes(needed)));
                }
                if (cuts < CUTS && bytes > needed * (cuts + 1) / (CUTS + 2)) {
                    cut();
                }
                if (System.nanoTime() - advancedNanos > STALL_MAX.toNanos() || bytes > 3 * needed) {
                    throw new IOException(text("%s is not whole after %,.0f MiB", node.id(), mebibytes(bytes)));
                }
                Waiting.pass(POLL);
            }
        }
    }

    private void cut() throws IOException {
        run.say("cutting the link for " + CUT.toSeconds() + " s");
        cuts++;
        wan.cut(Cut.off(node.id()));
        Waiting.pass(CUT);
        wan.heal(Cut.off(node.id()));
    }

    /** By the node's own status: it votes in every shard and misses no entry. */
    private boolean isWhole(SkeinClient client) {
        return status(client)
                .filter(status -> status.nodes().stream()
                        .anyMatch(each ->
                                each.node().equals(node.id()) && each.catchUp().shards() == 0))
                .filter(status -> status.namespaces().stream()
                                .flatMap(namespace -> namespace.shardStatus().stream())
                                .flatMap(shard -> shard.replicas().stream())
                                .filter(replica -> replica.node().equals(node.id()))
                                .filter(replica -> replica.role().equals("follower") && replica.appliedIndex() > 0)
                                .count()
                        == Clusters.SHARDS)
                .isPresent();
    }

    private static Optional<ClusterStatus> status(SkeinClient client) {
        try {
            return Optional.of(BlockingClient.await(client.admin().status(true)));
        } catch (SkeinException starting) {
            return Optional.empty();
        }
    }

    /** Every byte that was sent to the node, whether or not it arrived. */
    private long received() throws IOException {
        long bytes = 0;
        for (JsonNode path : wan.paths().path("paths")) {
            bytes += path.path("to").asString().equals(node.id())
                    ? path.path("bytes").asLong()
                    : 0;
        }
        return bytes;
    }

    private void reportTransfer(long needed, long transferred, double seconds) {
        double factor = (double) transferred / needed;
        run.found(new Finding(
                Part.WIPE,
                "a wiped replica catches up over the global WAN profile",
                text(
                        "%,.0f MiB sent for %,.0f MiB needed: %.2f times, in %.0f s with %d cuts",
                        mebibytes(transferred), mebibytes(needed), factor, seconds, cuts),
                text("resumes after %d cuts: at most %.1f times", CUTS, TRANSFER_FACTOR_MAX),
                Verdict.of(cuts == CUTS && factor <= TRANSFER_FACTOR_MAX),
                Map.of("neededBytes", needed, "transferredBytes", transferred, "seconds", seconds, "cuts", cuts)));
    }

    private void reportLatency(Latencies before, Latencies during, long failed) {
        double factor = during.p99Ms() / before.p99Ms();
        run.found(new Finding(
                Part.WIPE,
                "p99 of " + PER_SECOND + " publishes a second before and during the catch-up",
                text("%.0f, then %.0f ms: %.2f times; %d failed", before.p99Ms(), during.p99Ms(), factor, failed),
                "at most 2.0 times",
                Verdict.of(factor <= 2 && failed == 0),
                Map.of("beforeP99Ms", before.p99Ms(), "duringP99Ms", during.p99Ms(), "failed", failed)));
    }
}
