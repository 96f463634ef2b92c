package dev.skein.replication.nodelog.segmented;

import static dev.skein.replication.nodelog.segmented.Records.sized;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FileTree;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.segment.SegmentStub;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dead records leave the disk wherever they are in the log. */
class LogCompactionTest {

    private static final String EXPIRING = "this record expires";

    @TempDir
    Path temporary;

    private LogDirectory files;

    @BeforeEach
    void makeDirectory() {
        files = new LogDirectory(temporary.resolve("log"));
        files.config = files.config.withIndexFromBytes(0);
        files.anyOrder = true;
    }

    /** Records that stay come first, and a few more lie between those that expire. */
    private static void fillAndExpire(SegmentedNodeLog log) {
        GroupLog kept = log.group("kept");
        GroupLog expiring = log.group("expiring");
        kept.append(sized(1, 300, 1, 100));
        for (int index = 1; index <= 400; index++) {
            expiring.append(List.of(LogRecord.data(index, 1, EXPIRING.getBytes(StandardCharsets.UTF_8))));
            if (index % 40 == 0) {
                kept.append(sized(kept.lastIndex() + 1, kept.lastIndex() + 1, 1, 100));
            }
        }
        expiring.truncatePrefix(401);
        expiring.retainFrom(401);
        for (int turn = 0; turn < 12; turn++) {
            log.reclaim();
        }
    }

    private static void assertKept(SegmentedNodeLog log) {
        for (LogRecord record : sized(1, 310, 1, 100)) {
            assertEquals(Optional.of(record), log.group("kept").read(record.index()));
        }
        assertEquals(401, log.group("expiring").retainedFrom());
    }

    private boolean hasExpiredBytes() {
        return files.segments().stream()
                .anyMatch(file -> new String(LogDirectory.bytes(file), StandardCharsets.ISO_8859_1).contains(EXPIRING));
    }

    private List<Path> stubs() {
        return files.segments().stream()
                .filter(file -> file.toFile().length() == SegmentStub.BYTES)
                .toList();
    }

    @Test
    void expiredRecordsBehindLiveOnesLeaveAQuietLog() throws IOException {
        try (SegmentedNodeLog log = files.open()) {
            fillAndExpire(log);

            assertFalse(hasExpiredBytes());
            assertEquals(1, stubs().size(), "adjacent stubs are merged");
            assertTrue(Files.exists(files.path.resolve("00000001.log")), "live segments are not copied");
            assertKept(log);
        }
        try (SegmentedNodeLog log = files.open()) {
            assertKept(log);
        }
        FileTree.delete(files.path.resolve(LogIndex.DIRECTORY));
        try (SegmentedNodeLog log = files.open()) {
            assertKept(log);
        }
    }

    @Test
    void featureLevelOneLeavesNoStub() {
        files.anyOrder = false;
        try (SegmentedNodeLog log = files.open()) {
            fillAndExpire(log);

            assertEquals(List.of(), stubs());
            assertKept(log);
        }
    }

    @Test
    void aCorruptStubIsWrittenAgainAndAMissingOneIsRefused() throws IOException {
        try (SegmentedNodeLog log = files.open()) {
            fillAndExpire(log);
            Path stub = stubs().get(0);
            LogDirectory.write(stub, new byte[7]);
            int number = Integer.parseInt(stub.getFileName().toString().replace(".log", ""));

            assertEquals(
                    1,
                    log.scrub().scrub(number, RecordCopies.none(), bytes -> {}).repaired());
        }
        files.open().close();
        LogDirectory.write(stubs().get(0), new byte[SegmentStub.BYTES]);
        try (SegmentedNodeLog log = files.open()) {
            assertKept(log);
        }
        Files.delete(stubs().get(0));
        assertThrows(NodeLogDamagedException.class, files::open);
    }

    @Test
    void theSegmentBeforeAStubCanBeRepaired() throws IOException {
        try (SegmentedNodeLog log = files.open()) {
            fillAndExpire(log);
            int number = files.segments().indexOf(stubs().get(0));
            Path before = files.segments().get(number - 1);
            byte[] bytes = LogDirectory.bytes(before);
            bytes[bytes.length - 50] ^= 1;
            LogDirectory.write(before, bytes);

            RecordCopies peer =
                    (name, index) -> Optional.of(sized(index, index, 1, 100).get(0));

            assertEquals(1, log.scrub().scrub(number, peer, read -> {}).repaired());
            assertKept(log);
        }
    }
}
