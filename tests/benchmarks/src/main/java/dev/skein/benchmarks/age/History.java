package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.mebibytes;
import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import dev.skein.benchmarks.age.Finding.Growth;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.benchmarks.workload.Publisher;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Gauges;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;

/**
 * Fills one cluster to 2 million and then to 20 million messages, and measures heap, crash recovery and snapshots at
 * both sizes. The filled cluster then serves the parts that need much history.
 */
final class History {

    static final int PAYLOAD_BYTES = 230;

    /** A message in the log, with its channel and framing. */
    private static final int STORED_BYTES = 250;

    private static final long MESSAGES = 20_000_000;
    private static final int IN_FLIGHT_MAX = 4_000;
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(5);

    /** A shard buffers writes for up to 15 s. How full that buffer is depends on the moment, and not on the history. */
    private static final Duration REST = Duration.ofSeconds(18);

    /** The costs at one size, of the average node. */
    private record Costs(long messages, double heapBytes, Recovery recovery, double snapshotBytes) {}

    private record Recovery(double bytesRead, double seconds) {}

    private interface Gauge {
        long of(long pid) throws IOException;
    }

    private final Run run;
    private final RestartableSkein cluster;

    private History(Run run, RestartableSkein cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    static void measure(Run run) throws IOException {
        // Entries hold many messages here, so snapshots are taken by bytes: after as many messages as by default.
        Map<String, Object> settings = Map.of(
                "snapshotBytes", run.plan().snapshotEntries() * STORED_BYTES + "B",
                "diskFreeMin", FullDisk.freeBytesMin(run.plan()) + "B");
        try (RestartableSkein cluster = Clusters.configure(run, Map.of(), settings)) {
            cluster.start(run.plan().jvmFlags());
            cluster.awaitLedAtHome();
            new History(run, cluster).grow();
            if (run.plan().has(Part.WIPE)) {
                WipedReplica.measure(run, cluster);
            }
            if (run.plan().has(Part.FULL_DISK)) {
                FullDisk.measure(run, cluster);
            }
        }
    }

    private void grow() throws IOException {
        long messages = run.plan().scaled(MESSAGES);
        try (Publisher publisher =
                new Publisher(cluster.connect(IN_FLIGHT_MAX), Clusters.CHANNELS, PAYLOAD_BYTES, IN_FLIGHT_MAX)) {
            Costs small = costsAt(messages / 10, publisher);
            Costs large = costsAt(messages, publisher);
            report(small, large);
            run.report()
                    .note(text(
                            "history: %,d messages of %d B in %,d channels and %d shards; an entry held %.1f messages on average",
                            large.messages(),
                            PAYLOAD_BYTES,
                            Clusters.CHANNELS,
                            Clusters.SHARDS,
                            (double) large.messages() / entries()));
        }
    }

    private Costs costsAt(long messages, Publisher publisher) throws IOException {
        publisher.fillTo(messages, acked -> run.say(text("%,d of %,d messages", acked, messages)));
        // Snapshots hold the sections that were last in flight, whose number is random. A few more messages confirm
        // them.
        publisher.trickle(32 * Clusters.SHARDS);
        run.say(text("measuring at %,d messages", publisher.acked()));
        double heap = run.plan().has(Part.HEAP) ? heapAtRest() : 0;
        Recovery recovery = run.plan().has(Part.CRASH) ? crash() : new Recovery(0, 0);
        double snapshots = run.plan().has(Part.SNAPSHOT) ? snapshotBytes() : 0;
        return new Costs(publisher.acked(), heap, recovery, snapshots);
    }

    private double heapAtRest() throws IOException {
        Waiting.pass(REST);
        return average(Gauges::liveHeapBytes);
    }

    private void report(Costs small, Costs large) {
        String sizes = text(" at %,d and at %,d messages", small.messages(), large.messages());
        run.found(Finding.growth(
                Part.HEAP, "live heap of a node" + sizes, inMebibytes(small.heapBytes(), large.heapBytes()), 1.1));
        run.found(Finding.growth(
                Part.CRASH,
                "bytes read after kill -9" + sizes,
                inMebibytes(small.recovery().bytesRead(), large.recovery().bytesRead()),
                1.5));
        run.found(Finding.growth(
                Part.CRASH,
                "time to an acknowledgement from every shard after kill -9" + sizes,
                new Growth(small.recovery().seconds(), large.recovery().seconds(), "Seconds"),
                1.5));
        run.found(Finding.growth(
                Part.SNAPSHOT,
                "snapshots of a node" + sizes,
                inMebibytes(small.snapshotBytes(), large.snapshotBytes()),
                1.2));
    }

    private static Growth inMebibytes(double smallBytes, double largeBytes) {
        return new Growth(mebibytes(smallBytes), mebibytes(largeBytes), "MiB");
    }

    /** Kills all nodes at once and starts them again. */
    private Recovery crash() throws IOException {
        cluster.kill();
        long started = System.nanoTime();
        cluster.start(run.plan().jvmFlags());
        // A client that connected earlier would add its reconnect backoff to the time.
        Waiting.until(
                "the first node listens",
                RECOVERY_MAX,
                () -> listens(cluster.nodes().get(0)));
        Recovery recovery;
        try (Probe probe = new Probe(cluster)) {
            Waiting.until("an acknowledgement from every shard", RECOVERY_MAX, probe::isAccepted);
            double seconds = secondsSince(started);
            // Two nodes can acknowledge while the third still reads.
            cluster.awaitLedAtHome();
            recovery = new Recovery(average(Gauges::bytesRead), seconds);
        }
        return recovery;
    }

    private static boolean listens(NodeRecord node) {
        int colon = node.client().lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(
                    node.client().substring(0, colon),
                    Integer.parseInt(node.client().substring(colon + 1))));
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Of snapshots taken now, so that they hold all messages so far. */
    private double snapshotBytes() throws IOException {
        NodeRecord node = cluster.nodes().get(0);
        try (SkeinClient client = cluster.client(node)) {
            Waiting.until("a snapshot of every shard", RECOVERY_MAX, () -> {
                try {
                    return BlockingClient.await(client.admin().snapshot()) >= Clusters.SHARDS;
                } catch (SkeinException busy) {
                    return false;
                }
            });
        }
        return Gauges.snapshotBytes(cluster.data(node));
    }

    private long entries() {
        try (SkeinClient client = cluster.client(cluster.nodes().get(0))) {
            ClusterStatus status = BlockingClient.await(client.admin().status(true));
            return status.namespaces().get(0).shardStatus().stream()
                    .mapToLong(shard -> shard.replicas().stream()
                            .mapToLong(ClusterStatus.Replica::appliedIndex)
                            .max()
                            .orElse(0))
                    .sum();
        }
    }

    private double average(Gauge gauge) throws IOException {
        double sum = 0;
        for (ServerProcess server : cluster.servers()) {
            sum += gauge.of(server.pid());
        }
        return sum / cluster.servers().size();
    }
}
