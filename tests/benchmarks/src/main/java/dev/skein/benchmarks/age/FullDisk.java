package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.mebibytes;
import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import dev.skein.benchmarks.age.Finding.Verdict;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.client.BlockingClient;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.Retention;
import dev.skein.local.process.Gauges;
import dev.skein.replication.DiskRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Shrinks the disks of a filled cluster until it refuses publishes, shortens retention, and waits for the cluster to
 * free itself. Each node is told its free space through the disk fault file: a capacity minus the blocks it occupies.
 * A node that exceeds the capacity would have met a write error, so that misses the requirement.
 */
final class FullDisk {

    private static final Duration FREED_WITHIN = Duration.ofMinutes(5);

    /** A node reads its free space twice a second. */
    private static final Duration STEP = Duration.ofMillis(1_200);

    private static final Duration POLL = Duration.ofMillis(250);

    private final Run run;
    private final List<Path> disks;
    private final long[] capacities;
    private long freeBytesLeast = Long.MAX_VALUE;

    private FullDisk(Run run, List<Path> disks) {
        this.run = run;
        this.disks = disks;
        this.capacities = new long[disks.size()];
    }

    /** The default at full scale; never less than four segments. */
    static long freeBytesMin(AgePlan plan) {
        return Math.max(
                4 * plan.segmentBytes(),
                Math.min(DiskRules.STANDARD.freeBytesMin(), plan.scaled(DiskRules.STANDARD.freeBytesMin())));
    }

    static void measure(Run run, RestartableSkein cluster) throws IOException {
        run.say("restarting on disks of limited size");
        List<String> flags = new ArrayList<>(run.plan().jvmFlags());
        flags.add("-Dskein.disk.faults=true");
        cluster.kill();
        cluster.start(flags);
        cluster.awaitLedAtHome();
        try (Probe probe = new Probe(cluster)) {
            FullDisk disk = new FullDisk(
                    run, cluster.nodes().stream().map(cluster::data).toList());
            disk.shrinkUntilFull(probe);
            disk.free(probe);
        }
    }

    /** Until every node reports low space; a leader that is alone in that only hands over its shards. */
    private void shrinkUntilFull(Probe probe) throws IOException {
        long free = Gauges.diskBytes(disks.get(0)) + 2 * freeBytesMin(run.plan());
        do {
            free = free * 4 / 5;
            if (free < freeBytesMin(run.plan()) / 4) {
                throw new IOException("free bytes: " + free + " (expected: every node to report a full disk earlier)");
            }
            for (int node = 0; node < disks.size(); node++) {
                capacities[node] = Gauges.diskBytes(disks.get(node)) + free;
            }
            tellFreeSpace();
            Waiting.pass(STEP);
        } while (!isFullEverywhere(probe));
        Waiting.until("a refused publish", Duration.ofSeconds(30), () -> !probe.isAccepted());
        run.say(text("publishes are refused with %,.0f MiB free", mebibytes(free)));
    }

    private static boolean isFullEverywhere(Probe probe) {
        return BlockingClient.await(probe.client().admin().status(false)).nodes().stream()
                .noneMatch(node -> node.disk().isEmpty());
    }

    private void free(Probe probe) throws IOException {
        long full = tellFreeSpace();
        long started = System.nanoTime();
        BlockingClient.await(probe.client()
                .admin()
                .alterNamespace(NamespaceChange.of(RestartableSkein.NAMESPACE)
                        .withRetention(Retention.unlimited().withAge(Duration.ofSeconds(1)))));
        boolean halved = Waiting.within(FREED_WITHIN, () -> {
            Waiting.pass(POLL);
            return tellFreeSpace() < full / 2;
        });
        boolean freed = halved && Waiting.within(Duration.ofSeconds(30), probe::isAccepted);
        double seconds = secondsSince(started);
        long used = tellFreeSpace();
        run.found(new Finding(
                Part.FULL_DISK,
                "a full disk, then shorter retention",
                text(
                        "%,.0f MiB used, then %,.0f MiB after %.0f s; publishes are %s; least free space %,.0f MiB",
                        mebibytes(full),
                        mebibytes(used),
                        seconds,
                        freed ? "accepted" : "refused",
                        mebibytes(freeBytesLeast)),
                "frees half of itself within 5 minutes, accepts publishes, never exceeds the disk",
                Verdict.of(freed && freeBytesLeast >= 0),
                Map.of("fullBytes", full, "usedBytes", used, "seconds", seconds, "freeBytesLeast", freeBytesLeast)));
    }

    /** Returns the bytes used on the fullest node. */
    private long tellFreeSpace() throws IOException {
        long usedMost = 0;
        for (int node = 0; node < disks.size(); node++) {
            long used = Gauges.diskBytes(disks.get(node));
            long free = capacities[node] - used;
            usedMost = Math.max(usedMost, used);
            freeBytesLeast = Math.min(freeBytesLeast, free);
            Path next = Files.writeString(disks.get(node).resolve("disk-fault.new"), "free=" + Math.max(0, free));
            Files.move(next, next.resolveSibling("disk-fault"), StandardCopyOption.ATOMIC_MOVE);
        }
        return usedMost;
    }
}
