package dev.skein.replication.nodelog.segmented;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.replication.FileSearch;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.NodeLogFailedException;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.nodelog.datadir.AppendFile;
import dev.skein.replication.nodelog.patch.ErasedSegments;
import dev.skein.replication.nodelog.patch.PatchJournal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogEraserTest {

    private static final LogEraser.Redaction SECRETS =
            (index, payload) -> ByteString.copyFromUtf8(payload.toStringUtf8()
                    .replace(secret(index), "\0".repeat(secret(index).length())));

    @TempDir
    Path root;

    private LogDirectory directory;

    @BeforeEach
    void newDirectory() {
        directory = new LogDirectory(root.resolve("log"));
    }

    private static String secret(long index) {
        return "<secret " + index + ">";
    }

    private static String text(long index) {
        return "before " + secret(index) + " after" + ".".repeat(200);
    }

    private static String redacted(long index) {
        return SECRETS.redact(index, ByteString.copyFromUtf8(text(index))).toStringUtf8();
    }

    private static LogRecord record(long index) {
        return LogRecord.data(index, 1, text(index).getBytes(StandardCharsets.UTF_8));
    }

    /** A group with records from 1 on, all released by Raft. */
    private static GroupLog released(SegmentedNodeLog log, long last) {
        GroupLog group = log.group("g");
        group.append(
                LongStream.rangeClosed(1, last).mapToObj(index -> record(index)).toList());
        group.truncatePrefix(last + 1);
        return group;
    }

    private static void eraseDead(SegmentedNodeLog log) throws IOException {
        log.eraser().release();
        for (int segment : log.eraser().segmentsToErase()) {
            log.eraser().eraseDead(segment);
        }
        log.eraser().saveProgress();
    }

    private List<Path> filesWith(long index) {
        return FileSearch.containing(directory.path, secret(index));
    }

    @Test
    void redactsRecordsInSealedAndActiveSegments() throws IOException {
        try (SegmentedNodeLog log = directory.open()) {
            released(log, 40);
            log.eraser().redact("g", List.of(2L, 40L), SECRETS);
            assertEquals(List.of(), filesWith(2));
            assertEquals(List.of(), filesWith(40));
            assertEquals(1, filesWith(3).size());
            log.group("g").append(List.of(record(41)));
        }
        try (SegmentedNodeLog log = directory.open()) {
            for (long index = 1; index <= 41; index++) {
                assertEquals(
                        index == 2 || index == 40 ? redacted(index) : text(index),
                        Records.text(log.group("g").read(index)));
            }
        }
    }

    @Test
    void refusesRecordsThatRaftMayStillReplicate() {
        try (SegmentedNodeLog log = directory.open()) {
            released(log, 3).append(List.of(record(4)));
            assertThrows(IllegalArgumentException.class, () -> log.eraser().redact("g", List.of(4L), SECRETS));
        }
    }

    @Test
    void oneMessageInAFullSegmentCostsLittleMoreThanItsOwnBytes() throws IOException {
        directory.config = directory.config.withSegmentBytes(64 << 20);
        CountingDisk disk = new CountingDisk();
        try (SegmentedNodeLog log = directory.open(LogDirectory.STORAGE, disk, failure -> {})) {
            GroupLog group = released(log, 10);
            group.append(Records.sized(11, 76, 1, 1 << 20));
            disk.bytes.set(0);
            log.eraser().redact("g", List.of(5L), SECRETS);
            eraseDead(log);
            assertTrue(disk.bytes.get() < 200, disk.bytes + " bytes written");
            assertEquals(List.of(), filesWith(5));
        }
    }

    @Test
    void erasesReleasedTruncatedAndDroppedRecords() throws IOException {
        try (SegmentedNodeLog log = directory.open()) {
            GroupLog group = released(log, 40);
            group.append(List.of(record(41), record(42)));
            group.truncateSuffix(41);
            group.retainFrom(3);
            group.letGo(List.of(new IndexRange(10, 20)));
            GroupLog other = log.group("other");
            other.append(List.of(LogRecord.data(1, 1, secret(100).getBytes(StandardCharsets.UTF_8))));
            other.drop();
            eraseDead(log);
            assertEquals(List.of(), filesWith(100));
        }
        try (SegmentedNodeLog log = directory.open()) {
            for (long index = 1; index <= 42; index++) {
                if (index < 3 || (index >= 10 && index <= 20) || index == 42) {
                    assertEquals(List.of(), filesWith(index));
                } else {
                    assertEquals(text(index), Records.text(log.group("g").read(index)));
                }
            }
        }
    }

    @Test
    void erasesTheOriginalOfARecordThatWasCopiedForward() throws IOException {
        directory.config = directory.config.withSegmentBytes(12 << 20);
        try (SegmentedNodeLog log = directory.open()) {
            GroupLog group = released(log, 1);
            group.append(Records.sized(2, 14, 1, 1 << 20));
            group.truncatePrefix(15);
            log.reclaim();
            group.letGo(List.of(new IndexRange(2, 7)));
            // One turn copies only a part of the segment, which therefore stays.
            log.reclaim();
            assertEquals(2, filesWith(1).size());
            log.eraser().redact("g", List.of(1L), SECRETS);
            eraseDead(log);
            assertEquals(List.of(), filesWith(1));
            assertEquals(redacted(1), Records.text(group.read(1)));
        }
    }

    @Test
    void findsDeadRecordsAfterARestartAndSearchesErasedSegmentsOnlyOnce() throws IOException {
        directory.config = directory.config.withIndexFromBytes(0);
        try (SegmentedNodeLog log = directory.open()) {
            GroupLog group = released(log, 40);
            group.retainFrom(3);
            log.eraser().release();
            group.append(Records.sized(41, 60, 1, 500));
        }
        try (SegmentedNodeLog log = directory.open()) {
            eraseDead(log);
            assertEquals(List.of(), filesWith(2));
        }
        try (SegmentedNodeLog log = directory.open()) {
            assertEquals(List.of(), log.eraser().segmentsToErase());
        }
        Files.writeString(directory.path.resolve(ErasedSegments.NAME), "corrupt, 16 long");
        try (SegmentedNodeLog log = directory.open()) {
            assertEquals(List.of(1), log.eraser().segmentsToErase());
        }
    }

    @Test
    void aCrashInTheMiddleOfAnyWriteLeavesEachRecordWhole() throws IOException {
        List<LogDirectory> crashes = new ArrayList<>();
        AtomicBoolean erasing = new AtomicBoolean();
        CountingDisk disk = new CountingDisk() {
            @Override
            void halfWritten(Path file) {
                if (erasing.get()) {
                    crashes.add(directory.crashed(root.resolve("crash-" + crashes.size())));
                }
            }
        };
        try (SegmentedNodeLog log = directory.open(LogDirectory.STORAGE, disk, failure -> {})) {
            released(log, 20).retainFrom(2);
            log.eraser().release();
            erasing.set(true);
            log.eraser().redact("g", List.of(3L, 20L), SECRETS);
            eraseDead(log);
            erasing.set(false);
        }
        assertTrue(crashes.size() >= 5);
        for (LogDirectory crashed : crashes) {
            try (SegmentedNodeLog log = crashed.open()) {
                for (long index = 2; index <= 20; index++) {
                    assertTrue(List.of(text(index), redacted(index))
                            .contains(Records.text(log.group("g").read(index))));
                }
                assertFalse(Files.exists(crashed.path.resolve(PatchJournal.NAME)));
                eraseDead(log);
                assertEquals(List.of(), FileSearch.containing(crashed.path, secret(1)));
            }
        }
    }

    @Test
    void aJournalThatCannotBeWrittenChangesNothingAndAFailedOverwriteStopsTheLog() throws IOException {
        List<String> failing = new ArrayList<>();
        CountingDisk disk = new CountingDisk() {
            @Override
            void halfWritten(Path file) throws IOException {
                if (failing.stream().anyMatch(file.toString()::endsWith)) {
                    throw new IOException("No space left on device");
                }
            }
        };
        try (SegmentedNodeLog log = directory.open(LogDirectory.STORAGE, disk, failure -> {})) {
            GroupLog group = released(log, 20);
            failing.add(PatchJournal.NAME);
            assertThrows(IOException.class, () -> log.eraser().redact("g", List.of(3L), SECRETS));
            assertEquals(text(3), Records.text(group.read(3)));

            failing.set(0, "01.log");
            assertThrows(NodeLogFailedException.class, () -> log.eraser().redact("g", List.of(3L), SECRETS));
            assertThrows(NodeLogFailedException.class, () -> group.read(3));
        }
        try (SegmentedNodeLog log = directory.open()) {
            assertEquals(redacted(3), Records.text(log.group("g").read(3)));
        }
    }

    @Test
    void aReaderNeverSeesAHalfOverwrittenRecord() throws IOException {
        try (SegmentedNodeLog log = directory.open()) {
            GroupLog group = released(log, 30);
            AtomicInteger erasing = new AtomicInteger(1);
            CompletableFuture<Void> reader = CompletableFuture.runAsync(
                    () -> {
                        for (int index = erasing.get(); index <= 30; index = erasing.get()) {
                            assertTrue(List.of(text(index), redacted(index)).contains(Records.text(group.read(index))));
                        }
                    },
                    task -> new Thread(task).start());
            try {
                for (; erasing.get() <= 30; erasing.incrementAndGet()) {
                    log.eraser().redact("g", List.of((long) erasing.get()), SECRETS);
                }
            } finally {
                erasing.set(31);
            }
            reader.join();
        }
    }

    @Test
    void aCorruptSegmentIsErasedOnceItIsRepaired() throws IOException {
        try (SegmentedNodeLog log = directory.open()) {
            List<Integer> corrupt = new ArrayList<>();
            log.onRot(corrupt::add);
            released(log, 40).retainFrom(3);
            Path first = directory.segments().get(0);
            byte[] bytes = LogDirectory.bytes(first);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(secret(2)) - 1] ^= 0x55;
            LogDirectory.write(first, bytes);

            assertThrows(NodeLogDamagedException.class, () -> eraseDead(log));
            assertEquals(List.of(1), corrupt);
            assertEquals(
                    Optional.empty(),
                    log.scrub().scrub(1, RecordCopies.none(), read -> {}).waiting());
            eraseDead(log);
            assertEquals(List.of(), filesWith(1));
            assertEquals(List.of(), filesWith(2));
        }
    }

    /** Real files whose writes are counted, and made in two halves. */
    static class CountingDisk implements AppendFile.Opener {
        final AtomicInteger bytes = new AtomicInteger();

        void halfWritten(Path file) throws IOException {}

        @Override
        public AppendFile open(Path path) throws IOException {
            AppendFile file = AppendFile.open(path);
            return new AppendFile() {
                @Override
                public void write(ByteBuffer source, long offset) throws IOException {
                    bytes.addAndGet(source.remaining());
                    int half = source.remaining() / 2;
                    file.write(source.slice(source.position(), half), offset);
                    halfWritten(path);
                    file.write(source.position(source.position() + half), offset + half);
                }

                @Override
                public void force() throws IOException {
                    file.force();
                }

                @Override
                public void resize(long size) throws IOException {
                    file.resize(size);
                }

                @Override
                public void close() throws IOException {
                    file.close();
                }
            };
        }
    }
}
