package dev.skein.replication.nodelog.segment;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.nodelog.StorageId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parts of a frame are right, and take few system calls. */
class FramePayloadTest {
    private static final int FRAME_OFFSET = 4_096;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final List<Segment> reads = new ArrayList<>();
    private byte[] payload;
    private Segment segment;

    @AfterEach
    void close() {
        segment.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_048, 8_152, 8_153, 9_000, 100_001})
    void everyRangeIsThatOfThePayload(int size) throws IOException {
        RecordBytes frame = open(size);

        assertEquals(size, frame.size());
        for (int i = 0; i < 500; i++) {
            int offset = random.nextInt(size);
            assertRead(frame, offset, 1 + random.nextInt(Math.min(size - offset, 1_500)));
        }
    }

    @Test
    void aSmallFrameTakesOneRead() throws IOException {
        readAMessage(open(8_000));

        assertEquals(1, reads.size());
    }

    @Test
    void aMessageOfALargeFrameTakesThree() throws IOException {
        readAMessage(open(1 << 20));

        assertEquals(3, reads.size());
    }

    @Test
    void aDeletedSegmentFailsTheRead() throws IOException {
        RecordBytes frame = open(100_000);
        segment.close();

        assertThrows(IOException.class, () -> frame.read(50_000, 1));
    }

    /** Its block and that block's checksum, and then the same for its producer. */
    private void readAMessage(RecordBytes frame) throws IOException {
        assertRead(frame, payload.length / 2, 512);
        assertRead(frame, payload.length - payload.length / 256, 4);
        assertRead(frame, 0, 512);
        assertRead(frame, payload.length - 4, 4);
    }

    private void assertRead(RecordBytes frame, int offset, int length) throws IOException {
        // So each read of the file opens it, which is counted.
        segment.reopen();
        assertArrayEquals(Arrays.copyOfRange(payload, offset, offset + length), frame.read(offset, length));
    }

    private RecordBytes open(int size) throws IOException {
        payload = new byte[size];
        random.nextBytes(payload);
        Frame frame = new Frame(FrameType.ENTRY, LogRecord.Kind.DATA, 1, 0, 2, 3, ByteBuffer.wrap(payload));
        int frameBytes = frame.paddedBytes();
        ByteBuffer file = ByteBuffer.allocate(FRAME_OFFSET + frameBytes).position(FRAME_OFFSET);
        frame.encode(file, StorageId.random(random), FRAME_OFFSET);
        Path path = Files.write(directory.resolve("00000001.log"), file.array());
        segment = new Segment(1, path, file.capacity(), reads::add);
        return FramePayload.open(segment, FRAME_OFFSET, frameBytes, 1, 2).orElseThrow();
    }
}
