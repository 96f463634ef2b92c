package dev.skein.replication.nodelog.index;

import static dev.skein.replication.nodelog.segmented.Records.sized;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.core.FileTree;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ScrubResult;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.SegmentStub;
import dev.skein.replication.nodelog.segmented.LogDirectory;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index of positions on disk: what a start reads, and what happens when the index is wrong. */
class LogIndexTest {

    private static final int RECORDS = 6_000;
    private static final int RECORD_BYTES = 16;

    @TempDir
    Path temporary;

    private LogDirectory files;

    @BeforeEach
    void fill() {
        files = new LogDirectory(temporary.resolve("log"));
        files.config = files.config.withSegmentBytes(32 << 10).withIndexFromBytes(0);
        try (SegmentedNodeLog log = files.open()) {
            log.group("g").append(sized(1, RECORDS, 1, RECORD_BYTES));
            log.group("g").truncatePrefix(RECORDS);
        }
    }

    private static void assertRecords(GroupLog group, long from, long to) {
        for (long index = from; index <= to; index++) {
            assertEquals(Optional.of(record(index)), group.read(index));
        }
    }

    private static LogRecord record(long index) {
        return sized(index, index, 1, RECORD_BYTES).get(0);
    }

    private static void flip(Path file, int at) {
        byte[] bytes = LogDirectory.bytes(file);
        bytes[at] ^= 1;
        LogDirectory.write(file, bytes);
    }

    private List<Path> indexFiles(String ending) throws IOException {
        try (Stream<Path> all = Files.list(files.path.resolve(LogIndex.DIRECTORY))) {
            return all.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    @Test
    void aStartDoesNotReadSealedSegmentsAndAReadFindsTheirCorruption() throws IOException {
        flip(files.segments().get(0), 1_000);

        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            assertThrows(NodeLogDamagedException.class, () -> assertRecords(group, 1, 100));

            ScrubResult result = log.scrub().scrub(1, (name, index) -> Optional.of(record(index)), bytes -> {});

            assertEquals(1, result.repaired());
            assertRecords(group, 1, RECORDS);
        }
    }

    @Test
    void aStartNoticesASegmentThatIsMissingOrShorter() throws IOException {
        for (int segment = 0; segment < 3; segment++) {
            LogDirectory missing = files.crashed(temporary.resolve("missing"));
            Files.delete(missing.segments().get(segment));
            LogDirectory shorter = files.crashed(temporary.resolve("shorter"));
            LogDirectory.write(shorter.segments().get(segment), new byte[SegmentStub.BYTES]);

            assertFalse(
                    assertThrows(NodeLogDamagedException.class, missing::open).isInIndex());
            assertFalse(
                    assertThrows(NodeLogDamagedException.class, shorter::open).isInIndex());
        }
    }

    @Test
    void aLogWithoutAnIndexGetsOne() throws IOException {
        FileTree.delete(files.path.resolve(LogIndex.DIRECTORY));
        files.open().close();
        flip(files.segments().get(0), 1_000);

        try (SegmentedNodeLog log = files.open()) {
            assertRecords(log.group("g"), 100, RECORDS);
        }
    }

    @Test
    void aMigrationThatWasCutOffResumes() throws IOException {
        FileTree.delete(files.path.resolve(LogIndex.DIRECTORY));
        try (LogIndex index = new LogIndex(files.config, LogDirectory.STORAGE, LogIndex.DIRECTORY)) {
            index.segments.list();
            assertFalse(new Replay(LogDirectory.STORAGE, index).sealed(100, () -> index.firstUnsaved() == 4));
        }
        flip(files.segments().get(0), 1_000);

        try (SegmentedNodeLog log = files.open()) {
            assertRecords(log.group("g"), 100, RECORDS);
        }
    }

    /** The first release writes and deletes segments and knows no index. */
    @Test
    void anIndexThatFellBehindCatchesUp() throws IOException {
        for (long retainFrom : new long[] {2_000, RECORDS + 1_500}) {
            LogDirectory ahead = files.crashed(temporary.resolve("ahead"));
            try (SegmentedNodeLog log = ahead.open()) {
                log.group("g").append(sized(RECORDS + 1, RECORDS + 2_000, 1, RECORD_BYTES));
                log.group("g").truncatePrefix(RECORDS + 2_000);
                log.group("g").retainFrom(retainFrom);
                log.reclaim();
            }
            FileTree.delete(ahead.path.resolve(LogIndex.DIRECTORY));
            Path stale = files.crashed(temporary.resolve("stale")).path.resolve(LogIndex.DIRECTORY);
            Files.move(stale, ahead.path.resolve(LogIndex.DIRECTORY));

            try (SegmentedNodeLog log = ahead.open()) {
                assertEquals(Optional.empty(), log.group("g").read(retainFrom - 1));
                assertRecords(log.group("g"), retainFrom, RECORDS + 2_000);
            }
        }
    }

    @Test
    void aCorruptIndexIsRebuiltAtStart() throws IOException {
        for (String ending : List.of("CURRENT", ".sst")) {
            indexFiles(ending).forEach(file -> LogDirectory.write(file, new byte[100]));

            try (SegmentedNodeLog log = files.open()) {
                assertRecords(log.group("g"), 1, RECORDS);
            }
        }
    }

    @Test
    void aCorruptIndexIsRebuiltWhileTheLogIsWritten() throws IOException, InterruptedException {
        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            indexFiles(".sst").forEach(file -> flip(file, 20));
            assertEquals(1, log.scrub().scrubIndex(bytes -> {}).found());
            group.append(sized(RECORDS + 1, RECORDS + 2_000, 1, RECORD_BYTES));
            group.truncateSuffix(RECORDS + 100);
            assertFalse(log.awaitIndex(Duration.ZERO));

            log.reclaim();

            assertTrue(log.awaitIndex(Duration.ZERO));
            assertEquals(0, log.scrub().scrubIndex(bytes -> {}).found());
            assertEquals(Optional.empty(), group.read(RECORDS + 1_500));
            group.append(sized(RECORDS + 101, RECORDS + 3_000, 1, RECORD_BYTES));
            assertRecords(group, 1, RECORDS + 3_000);
        }
        flip(files.segments().get(0), 1_000);
        try (SegmentedNodeLog log = files.open()) {
            assertRecords(log.group("g"), 100, RECORDS + 3_000);
        }
    }

    @Test
    void gapsAreKeptInTheIndex() {
        try (SegmentedNodeLog log = files.open()) {
            log.group("g").letGo(List.of(new IndexRange(1_000, 2_999)));
            log.reclaim();
        }
        files.open().close();

        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            assertEquals(Optional.of(new IndexRange(1_000, 2_999)), group.gapAt(1_700));
            assertRecords(group, 1, 999);
            assertRecords(group, 3_000, RECORDS);
        }
    }

    @Test
    void aLongHistoryIsLetGoOfInSteps() {
        files.config = files.config.withSegmentBytes(1 << 20);
        try (SegmentedNodeLog log = files.open()) {
            for (String name : List.of("gap", "retain", "drop")) {
                log.group(name).append(sized(1, 80_000, 1, RECORD_BYTES));
                log.group(name).truncatePrefix(80_000);
            }
            log.group("gap").letGo(List.of(new IndexRange(2, 79_000)));
            log.group("retain").retainFrom(79_001);
            log.group("drop").drop();
            for (int turn = 0; turn < 20; turn++) {
                log.reclaim();
            }
            assertTrue(log.bytesOnDisk() < 2 << 20, () -> log.bytesOnDisk() + " bytes");
        }
        try (SegmentedNodeLog log = files.open()) {
            assertEquals(List.of("g", "gap", "retain"), log.groups());
            assertTrue(log.group("gap").gapAt(40_000).isPresent());
            assertRecords(log.group("gap"), 79_001, 80_000);
            assertRecords(log.group("retain"), 79_001, 80_000);
        }
    }

    @Test
    void openFilesAreBounded() throws IOException {
        Path descriptors = Path.of("/proc/self/fd");
        assumeTrue(Files.isDirectory(descriptors), "needs Linux");
        LogDirectory many = new LogDirectory(temporary.resolve("many"));
        many.config = many.config.withSegmentBytes(1 << 10);
        try (SegmentedNodeLog log = many.open()) {
            log.group("g").append(sized(1, 2_500, 1, RECORD_BYTES));
            assertRecords(log.group("g"), 1, 2_500);

            assertTrue(many.segments().size() > 2 * Segments.OPEN_FILES_MAX);
            try (Stream<Path> open = Files.list(descriptors)) {
                long segments = open.filter(link -> target(link).startsWith(many.path.toString()))
                        .count();
                assertTrue(segments <= Segments.OPEN_FILES_MAX + 2, () -> segments + " open files");
            }
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }

    @Test
    void aLaterFormatIsRefusedAndNotTakenForCorruption() {
        Path newest = files.segments().get(files.segments().size() - 1);
        byte[] original = LogDirectory.bytes(newest);
        ByteBuffer header = ByteBuffer.wrap(original.clone()).putInt(8, 2);
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, 32);
        LogDirectory.write(newest, header.putInt(32, (int) crc.getValue()).array());
        assertThrows(UnsupportedFormatException.class, files::open);

        ByteBuffer frame =
                ByteBuffer.allocate(original.length + Frame.HEADER_BYTES).put(original);
        frame.putInt(Frame.HEADER_BYTES).putInt(0).put((byte) 99);
        crc.reset();
        crc.update(LogDirectory.STORAGE.bytes());
        long position = Positions.of(files.segments().size(), original.length);
        crc.update(ByteBuffer.allocate(12)
                .putLong(position)
                .putInt(Frame.HEADER_BYTES)
                .array());
        crc.update(frame.array(), original.length + 8, Frame.HEADER_BYTES - 8);
        LogDirectory.write(
                newest, frame.putInt(original.length + 4, (int) crc.getValue()).array());
        assertThrows(UnsupportedFormatException.class, files::open);
        assertEquals(frame.capacity(), LogDirectory.bytes(newest).length);
    }
}
