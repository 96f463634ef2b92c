package dev.skein.benchmarks.age;

import com.codahale.metrics.MetricRegistry;
import dev.skein.benchmarks.age.Finding.Growth;
import dev.skein.core.TimeSource;
import dev.skein.local.process.Gauges;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.util.List;

/**
 * Counts the file descriptors of a node log with 200 and with 2,000 segments, after a restart and a read from every
 * segment. The segments are tiny, because only their number matters. The scale does not apply.
 */
final class OpenFiles {

    private static final int SEGMENTS = 2_000;
    private static final int SEGMENT_BYTES = 64 << 10;

    /** One record fills a segment. */
    private static final byte[] PAYLOAD = new byte[SEGMENT_BYTES * 2 / 3];

    private OpenFiles() {}

    static void measure(Run run) throws IOException {
        long small = descriptorsAt(run, SEGMENTS / 10);
        long large = descriptorsAt(run, SEGMENTS);
        run.found(Finding.growth(
                Part.FILES,
                Finding.text("open files of the log at %,d and at %,d segments", SEGMENTS / 10, SEGMENTS),
                new Growth(small, large, "Files"),
                1.1));
    }

    private static long descriptorsAt(Run run, int segments) throws IOException {
        try (SegmentedNodeLog log = open(run)) {
            GroupLog group = log.group("files");
            group.fsync(FsyncMode.INTERVAL);
            for (long index = group.lastIndex() + 1; index <= segments; index++) {
                group.append(List.of(LogRecord.data(index, 1, PAYLOAD)));
            }
            group.truncatePrefix(segments);
        }
        long pid = ProcessHandle.current().pid();
        long without = Gauges.openFiles(pid);
        try (SegmentedNodeLog log = open(run)) {
            GroupLog group = log.group("files");
            for (long index = 1; index <= segments; index++) {
                if (group.read(index).isEmpty()) {
                    throw new IOException("entry " + index + ": absent (expected: retained)");
                }
            }
            return Gauges.openFiles(pid) - without;
        }
    }

    private static SegmentedNodeLog open(Run run) {
        return SegmentedNodeLog.open(
                NodeLogConfig.in(run.directory().resolve("log")).withSegmentBytes(SEGMENT_BYTES),
                new StorageId(1, 1),
                TimeSource.system(),
                new MetricRegistry(),
                failure -> run.say("the log failed: " + failure.getMessage()));
    }
}
