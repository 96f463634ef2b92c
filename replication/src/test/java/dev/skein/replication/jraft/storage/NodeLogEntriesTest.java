package dev.skein.replication.jraft.storage;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.common.collect.Lists;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLogEntriesTest {

    private static final String FAULTS = "skein.disk.faults";

    @TempDir
    Path directory;

    private final List<Throwable> told = new ArrayList<>();

    @BeforeEach
    void allowFaults() throws IOException {
        System.setProperty(FAULTS, "true");
        // What a node's directory is known by.
        Files.writeString(directory.resolve("identity"), "");
    }

    @AfterEach
    void forbidFaults() {
        System.clearProperty(FAULTS);
    }

    @Test
    void aLogThatCanNotBeReadForAnotherReplicaIsAFailureOfTheStorage() throws IOException {
        NodeLogConfig config = NodeLogConfig.in(directory.resolve("log"));
        StorageId storage = StorageId.random(new Random(1));
        try (SegmentedNodeLog log =
                SegmentedNodeLog.open(config, storage, TimeSource.system(), new MetricRegistry(), failure -> {})) {
            GroupLog group = log.group("g");
            group.append(List.of(LogRecord.data(1, 1, new byte[] {42})));
            group.committed(1, 1);
            NodeLogEntries entries = new NodeLogEntries(log, (damaged, wait) -> false, told::add);
            assertEquals(1, entries.entries("g", 1, 1, false).next().getIndex());
            assertEquals(List.of(), told);

            Files.writeString(directory.resolve("disk-fault"), "fail-read=" + segment());
            assertThrows(
                    UncheckedIOException.class,
                    () -> entries.entries("g", 1, 1, false).next());

            assertEquals(1, told.size());
            assertTrue(String.valueOf(told.get(0).getMessage()).contains("cannot read index 1"), told::toString);
        }
    }

    @Test
    void whatIsMissingForAShardsLifeIsPassedAtOnce() throws IOException {
        NodeLogConfig config = NodeLogConfig.in(directory.resolve("log"));
        StorageId storage = StorageId.random(new Random(1));
        try (SegmentedNodeLog log =
                SegmentedNodeLog.open(config, storage, TimeSource.system(), new MetricRegistry(), failure -> {})) {
            GroupLog group = log.group("g");
            long next = 1L << 60;
            group.reset(next);
            group.append(List.of(LogRecord.data(next, 1, new byte[] {42})));
            group.committed(next, 1);
            NodeLogEntries entries = new NodeLogEntries(log, (damaged, wait) -> false, told::add);
            assertEquals(next, entries.entries("g", 1, next, false).next().getIndex());

            group.truncatePrefix(next + 1);
            group.letGo(List.of(new IndexRange(1, next - 1)));
            eventually("a gap", () -> group.gapAt(5).isPresent());
            assertEquals(
                    List.of(next - 1, next),
                    Lists.newArrayList(entries.entries("g", 1, next, false)).stream()
                            .map(FetchedEntry::getIndex)
                            .toList());
            assertEquals(next, entries.entries("g", 1, next, true).next().getIndex());
        }
    }

    /** The only one. */
    private Path segment() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            return files.map(Path::getFileName)
                    .filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
