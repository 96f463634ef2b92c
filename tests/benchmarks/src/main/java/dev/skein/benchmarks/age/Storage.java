package dev.skein.benchmarks.age;

import static dev.skein.benchmarks.age.Finding.mebibytes;
import static dev.skein.benchmarks.age.Finding.secondsSince;
import static dev.skein.benchmarks.age.Finding.text;

import dev.skein.benchmarks.age.Finding.Verdict;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.system.SkeinTarget;
import dev.skein.local.process.Gauges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Has one process write 100 million single-message entries and crash, and another restart and read them. */
final class Storage {

    private static final long ENTRIES = 100_000_000;
    private static final Duration REPORT_EVERY = Duration.ofSeconds(20);
    private static final String REQUIRED = "runs, restarts, reads from any position";

    /** Less than a hundredth of what it costs to keep the position of each entry on the heap. */
    private static final double HEAP_BYTES_PER_ENTRY_MAX = 0.1;

    private final Run run;
    private final long perShard;
    private final Map<String, Number> values = new HashMap<>();
    private String lastLine = "";

    private Storage(Run run) {
        this.run = run;
        this.perShard = run.plan().scaled(ENTRIES) / Clusters.SHARDS;
    }

    static void measure(Run run) throws IOException {
        new Storage(run).measure();
    }

    private void measure() throws IOException {
        String measure = text("%,d single-message entries on one node", perShard * Clusters.SHARDS);
        long started = System.nanoTime();
        boolean written = runProcess("write");
        values.put("writeSeconds", secondsSince(started));
        values.put("diskBytes", Gauges.diskBytes(run.directory()));
        boolean met = written && runProcess("read");
        String measured = met ? summary() : text("ended after %,.0f entries: %s", value("written"), lastLine);
        run.found(new Finding(Part.STORAGE, measure, measured, REQUIRED, Verdict.of(met), values));
        if (written) {
            reportHeap();
        }
    }

    private String summary() {
        return text(
                "%,.0f MiB written in %.0f s; restart in %.1f s reading %,.0f MiB; %,d reads correct, %.0f us each",
                mebibytes(value("diskBytes")),
                value("writeSeconds"),
                value("restartMillis") / 1e3,
                mebibytes(value("restartBytesRead")),
                StorageMain.READS_PER_SHARD * Clusters.SHARDS,
                value("readMicros"));
    }

    private void reportHeap() {
        double small = value("smallHeapBytes");
        double large = value("largeHeapBytes");
        double perEntry = (large - small) / (0.9 * value("written"));
        run.found(new Finding(
                Part.STORAGE,
                "live heap of the storage layer at a tenth of those entries and at all",
                text("%.1f, then %.1f MiB: %.3f B for each entry", mebibytes(small), mebibytes(large), perEntry),
                text("0 B for each entry: at most %.1f B, or at most 1.1 times", HEAP_BYTES_PER_ENTRY_MAX),
                Verdict.of(perEntry <= HEAP_BYTES_PER_ENTRY_MAX || large <= 1.1 * small),
                Map.of("smallHeapBytes", small, "largeHeapBytes", large, "bytesPerEntry", perEntry)));
    }

    /** Returns whether the process did all its work. */
    private boolean runProcess(String mode) throws IOException {
        Path log = run.directory().resolve(mode + ".log");
        List<String> arguments = List.of(
                mode,
                run.directory().toString(),
                Long.toString(perShard),
                Long.toString(run.plan().segmentBytes()),
                Long.toString(run.plan().snapshotEntries()));
        ServerProcess process =
                SkeinTarget.startMain(StorageMain.class, run.plan().jvmFlags(), arguments, log);
        try {
            while (!Waiting.within(REPORT_EVERY, () -> !process.isAlive())) {
                parse(log);
                run.say(text("%s: %,.0f of %,d entries", mode, value("written"), perShard * Clusters.SHARDS));
            }
        } finally {
            process.kill();
        }
        parse(log);
        return values.remove("done") != null;
    }

    private void parse(Path log) throws IOException {
        for (String line : Files.readAllLines(log)) {
            int equals = line.indexOf('=');
            if (line.matches("\\w+=\\d+")) {
                values.put(line.substring(0, equals), Long.parseLong(line.substring(equals + 1)));
            } else {
                lastLine = line;
            }
        }
    }

    private double value(String name) {
        return values.getOrDefault(name, 0).doubleValue();
    }
}
