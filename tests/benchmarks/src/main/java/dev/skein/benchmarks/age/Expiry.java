package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.mebibytes;
import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import dev.skein.benchmarks.age.Finding.Verdict;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.benchmarks.workload.Publisher;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Gauges;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Publishes, falls silent, and measures how long after its expiry the data has left the disk of every node. */
final class Expiry {

    private static final Duration AGE = Duration.ofSeconds(20);
    private static final Duration REQUIRED = Duration.ofMinutes(2);
    private static final Duration WAIT_MAX = Duration.ofSeconds(150);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int PAYLOAD_BYTES = 4 << 10;
    private static final int IN_FLIGHT_MAX = 1_000;

    /** Segments of data. It has left when less than a tenth remains, which allows for the segment being written. */
    private static final int SEGMENTS = 16;

    private final Run run;
    private final RestartableSkein cluster;
    private final long dataBytes;

    private Expiry(Run run, RestartableSkein cluster) {
        this.run = run;
        this.cluster = cluster;
        this.dataBytes = SEGMENTS * run.plan().segmentBytes();
    }

    static void measure(Run run) throws IOException {
        Map<String, Object> retention = Map.of("retention", Map.of("age", AGE.toSeconds() + "s"));
        try (RestartableSkein cluster = Clusters.configure(run, retention, Map.of())) {
            cluster.start(run.plan().jvmFlags());
            cluster.awaitLedAtHome();
            Expiry expiry = new Expiry(run, cluster);
            long emptyBytes = expiry.usedMost();
            expiry.measure(emptyBytes, false);
            expiry.measure(emptyBytes, true);
        }
    }

    private void measure(long emptyBytes, boolean restart) throws IOException {
        try (Publisher publisher =
                new Publisher(cluster.connect(IN_FLIGHT_MAX), Clusters.CHANNELS, PAYLOAD_BYTES, IN_FLIGHT_MAX)) {
            publisher.fillTo(dataBytes / PAYLOAD_BYTES, acked -> run.say(text("%,d messages", acked)));
        }
        long expiredNanos = System.nanoTime() + AGE.toNanos();
        run.say(text("%,.0f MiB published; they expire within %d s", mebibytes(dataBytes), AGE.toSeconds()));
        if (restart) {
            cluster.kill();
        }
        Waiting.pass(Duration.ofNanos(expiredNanos - System.nanoTime()));
        if (restart) {
            cluster.start(run.plan().jvmFlags());
        }
        boolean left = Waiting.within(WAIT_MAX, () -> {
            Waiting.pass(POLL);
            return usedMost() - emptyBytes < dataBytes / 10;
        });
        report(restart, left, secondsSince(expiredNanos), Math.max(0, usedMost() - emptyBytes));
    }

    private void report(boolean restart, boolean left, double seconds, long remainingBytes) {
        run.found(new Finding(
                Part.EXPIRY,
                "expired data leaves the disk without traffic" + (restart ? ", across a restart" : ""),
                text(
                        "%,.0f of %,.0f MiB remain %.0f s after the last message expired",
                        mebibytes(remainingBytes), mebibytes(dataBytes), seconds),
                "less than a tenth remains within " + REQUIRED.toSeconds() + " s",
                Verdict.of(left && seconds <= REQUIRED.toSeconds()),
                Map.of("dataBytes", dataBytes, "remainingBytes", remainingBytes, "seconds", seconds)));
    }

    private long usedMost() throws IOException {
        long most = 0;
        for (NodeRecord node : cluster.nodes()) {
            most = Math.max(most, Gauges.diskBytes(cluster.data(node)));
        }
        return most;
    }
}
