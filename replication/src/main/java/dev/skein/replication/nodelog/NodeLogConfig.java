package dev.skein.replication.nodelog;

import dev.skein.core.Checks;
import java.nio.file.Path;
import java.time.Duration;

/**
 * How a node's log is kept.
 *
 * @param directory holds the segments and the floor; made when missing
 * @param segmentBytes size of a segment. Higher: fewer files and rolls; lower: disk is given back sooner
 * @param syncInterval how long appends of {@link FsyncMode#INTERVAL} may stay unsynced. Higher: fewer syncs; lower: less to lose
 * @param reclaimInterval how often reclaiming takes a turn. Lower: space comes back sooner
 * @param indexFromBytes size of the log from which its index is kept on disk; a smaller log is read whole at start
 */
public record NodeLogConfig(
        Path directory, int segmentBytes, Duration syncInterval, Duration reclaimInterval, long indexFromBytes) {

    public NodeLogConfig {
        Checks.check(
                segmentBytes >= 1 << 10 && segmentBytes <= 1 << 30, "segmentBytes", segmentBytes, "1 KiB to 1 GiB");
        checkPositive("syncInterval", syncInterval);
        checkPositive("reclaimInterval", reclaimInterval);
    }

    /** Segments of 64 MiB, interval syncs each 100 ms, reclaiming each second. */
    public static NodeLogConfig in(Path directory) {
        return new NodeLogConfig(directory, 64 << 20, Duration.ofMillis(100), Duration.ofSeconds(1), 1 << 20);
    }

    /** The same with another segment size. */
    public NodeLogConfig withSegmentBytes(int bytes) {
        return new NodeLogConfig(directory, bytes, syncInterval, reclaimInterval, indexFromBytes);
    }

    /** The same with another size from which the index is kept on disk. */
    public NodeLogConfig withIndexFromBytes(long bytes) {
        return new NodeLogConfig(directory, segmentBytes, syncInterval, reclaimInterval, bytes);
    }

    private static void checkPositive(String name, Duration value) {
        Checks.check(value.toMillis() > 0, name, value, "1 ms or more");
    }
}
