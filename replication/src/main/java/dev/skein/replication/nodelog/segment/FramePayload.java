package dev.skein.replication.nodelog.segment;

import dev.skein.replication.nodelog.RecordBytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The payload of a frame in its segment. A reader of messages returns to both ends of an entry, for the producer and
 * the checksums, so each end is read once. A small frame thus takes one system call in all. Used by one thread.
 */
public final class FramePayload implements RecordBytes {
    /** A system call takes about as long as copying this much. It also holds all checksums of the largest entry. */
    private static final int WINDOW_BYTES = 8 << 10;

    /** What is read with the header of a larger frame. */
    private static final int START_BYTES = Frame.HEADER_BYTES + 512;

    private final Segment segment;
    private final long frameOffset;
    private final int size;

    /** The first bytes of the frame, with its header. */
    private final byte[] start;

    /** The last bytes of the payload. */
    private byte[] end = {};

    private FramePayload(Segment segment, long frameOffset, int size, byte[] start) {
        this.segment = segment;
        this.frameOffset = frameOffset;
        this.size = size;
        this.start = start;
    }

    /** Empty unless the header at an offset can be read, and is that of this data record. */
    public static Optional<RecordBytes> open(Segment segment, long offset, int frameBytes, int group, long index) {
        byte[] start;
        try {
            start = readFully(segment, offset, frameBytes <= WINDOW_BYTES ? frameBytes : START_BYTES);
        } catch (IOException reclaimedOrFailing) {
            return Optional.empty();
        }
        int size = Frame.dataBytes(ByteBuffer.wrap(start), frameBytes, group, index);
        return size < 0 ? Optional.empty() : Optional.of(new FramePayload(segment, offset, size, start));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public byte[] read(int offset, int length) throws IOException {
        int inFrame = Frame.HEADER_BYTES + offset;
        if (inFrame + length <= start.length) {
            return Arrays.copyOfRange(start, inFrame, inFrame + length);
        }
        int toEnd = size - offset;
        if (toEnd > WINDOW_BYTES) {
            return readFully(segment, frameOffset + inFrame, length);
        }
        if (toEnd > end.length) {
            end = readFully(segment, frameOffset + inFrame, toEnd);
        }
        return Arrays.copyOfRange(end, end.length - toEnd, end.length - toEnd + length);
    }

    private static byte[] readFully(Segment segment, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        segment.read(bytes, offset);
        if (bytes.hasRemaining()) {
            throw new EOFException("segment " + segment.number() + " ends within a record");
        }
        return bytes.array();
    }
}
