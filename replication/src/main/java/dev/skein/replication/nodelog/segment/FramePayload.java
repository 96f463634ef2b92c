package dev.skein.replication.nodelog.segment;

import dev.skein.replication.nodelog.RecordBytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The payload of a frame in its segment. Thread-safe. */
public record FramePayload(Segment segment, long start, int size) implements RecordBytes {

    /** Empty unless the header at an offset can be read, and is that of this data record. */
    public static Optional<RecordBytes> open(Segment segment, long offset, int frameBytes, int group, long index) {
        ByteBuffer header = ByteBuffer.allocate(Frame.HEADER_BYTES);
        try {
            segment.read(header, offset);
        } catch (IOException reclaimedOrFailing) {
            return Optional.empty();
        }
        int size = Frame.dataBytes(header, frameBytes, group, index);
        return size < 0 ? Optional.empty() : Optional.of(new FramePayload(segment, offset + Frame.HEADER_BYTES, size));
    }

    @Override
    public byte[] read(int offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        segment.read(bytes, start + offset);
        if (bytes.hasRemaining()) {
            throw new EOFException("segment " + segment.number() + " ends within a record");
        }
        return bytes.array();
    }
}
