package dev.skein.benchmarks.age;

import dev.skein.core.Checks;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * What to measure, and at which size.
 *
 * @param scale multiplies message counts, snapshot distances and segment sizes
 * @param data directory under which each part works; emptied after each part
 * @param keepData leaves data and logs
 * @param jvmFlags added for each process that runs Skein
 */
public record AgePlan(Set<Part> parts, double scale, Path data, boolean keepData, List<String> jvmFlags) {

    /** A node's defaults. */
    private static final long SEGMENT_BYTES = 64 << 20;

    private static final long SEGMENT_BYTES_MIN = 4 << 20;
    private static final long SNAPSHOT_ENTRIES = 50_000;

    public AgePlan {
        Checks.check(scale >= 0.0001 && scale <= 10, "scale", scale, "0.0001 to 10");
        parts = Set.copyOf(parts);
        jvmFlags = List.copyOf(jvmFlags);
    }

    boolean has(Part part) {
        return parts.contains(part);
    }

    long scaled(long fullSize) {
        return Math.max(1, Math.round(fullSize * scale));
    }

    long segmentBytes() {
        return Math.max(SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES, scaled(SEGMENT_BYTES)));
    }

    /** Single-message entries of a shard between two of its snapshots. */
    long snapshotEntries() {
        return Math.max(500, Math.min(SNAPSHOT_ENTRIES, scaled(SNAPSHOT_ENTRIES)));
    }
}
