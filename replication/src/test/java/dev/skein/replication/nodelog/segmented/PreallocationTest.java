package dev.skein.replication.nodelog.segmented;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.datadir.AppendFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreallocationTest {

    @TempDir
    Path directory;

    // Written by the log's writer before an append returns.
    private long writtenBytes;
    private long writtenEnd;
    private long syncedEnd;
    private int growingSyncs;

    @Test
    void smallAppendsAreSyncedIntoBlocksThatWereWrittenBefore() {
        try (SegmentedNodeLog log = open()) {
            GroupLog group = log.group("g");
            growingSyncs = 0;
            for (int index = 1; index <= 200; index++) {
                group.append(List.of(record(index, 1_000)));
            }
            assertEquals(1, growingSyncs);
        }
    }

    @Test
    void largeAppendsAreWrittenOnce() {
        int bytes = 4 * SegmentTail.SMALL_SYNC_BYTES;
        try (SegmentedNodeLog log = open()) {
            GroupLog group = log.group("g");
            writtenBytes = 0;
            for (int index = 1; index <= 20; index++) {
                group.append(List.of(record(index, bytes)));
            }
            assertTrue(writtenBytes < 21L * bytes, "written: " + writtenBytes);
        }
    }

    @Test
    void zerosNeverReplaceARecord() {
        int[] sizes = {1, 4_000, SegmentTail.PREALLOCATE_BYTES + 1, 56, 8_000, 70_000, 3};
        int count = 10 * sizes.length;
        try (SegmentedNodeLog log = open()) {
            for (int index = 1; index <= count; index++) {
                log.group("g").append(List.of(record(index, sizes[index % sizes.length])));
            }
        }
        try (SegmentedNodeLog log = open()) {
            for (int index = 1; index <= count; index++) {
                assertEquals(
                        record(index, sizes[index % sizes.length]).payload(),
                        log.group("g").read(index).orElseThrow().payload());
            }
        }
    }

    private static LogRecord record(int index, int bytes) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) index);
        return new LogRecord(LogRecord.Kind.DATA, index, 1, ByteBuffer.wrap(payload));
    }

    private SegmentedNodeLog open() {
        LogDirectory files = new LogDirectory(directory);
        files.config = files.config.withSegmentBytes(1 << 20);
        return files.open(LogDirectory.STORAGE, this::counted, failure -> {});
    }

    private AppendFile counted(Path path) throws IOException {
        AppendFile real = AppendFile.open(path);
        return new AppendFile() {
            @Override
            public void write(ByteBuffer source, long offset) throws IOException {
                writtenBytes += source.remaining();
                writtenEnd = Math.max(writtenEnd, offset + source.remaining());
                real.write(source, offset);
            }

            @Override
            public void force() throws IOException {
                growingSyncs += writtenEnd > syncedEnd ? 1 : 0;
                syncedEnd = writtenEnd;
                real.force();
            }

            @Override
            public void resize(long bytes) throws IOException {
                real.resize(bytes);
            }

            @Override
            public void close() throws IOException {
                real.close();
            }
        };
    }
}
