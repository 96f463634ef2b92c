package dev.skein.replication.nodelog.segment;

import com.google.common.hash.Hashing;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.AppendFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file of {@value #BYTES} bytes in the place of consecutive segments that held no live record and were removed from
 * the middle of the log. It tells a removed segment from a lost one. Needs feature level 2.
 *
 * <p>Format: a segment header and one frame of type {@link FrameType#FREED}.
 *
 * @param last the last segment that it stands for
 * @param checkpointHash of the checkpoint that the first of them began with, against which the segment before is
 *     verified; 0 when it is not known
 */
public record SegmentStub(int last, long checkpointHash) {

    /** Less than any segment with a checkpoint has. */
    public static final int BYTES = SegmentHeader.BYTES + Frame.HEADER_BYTES;

    public static long hash(ByteBuffer checkpoint) {
        return Hashing.sha256().hashBytes(checkpoint.duplicate()).asLong();
    }

    /** Whether the segment before it may end in this state. */
    public boolean follows(byte[] state) {
        return checkpointHash == 0 || checkpointHash == hash(ByteBuffer.wrap(state));
    }

    /** The stub in a segment's file, if it is a valid one. */
    public static Optional<SegmentStub> read(Segment segment, StorageId storage) throws IOException {
        if (segment.bytes() != BYTES) {
            return Optional.empty();
        }
        SegmentScan scan = new SegmentScan(segment, storage, BYTES);
        return scan.hasHeader()
                ? scan.frame(SegmentHeader.BYTES)
                        .filter(frame -> frame.type() == FrameType.FREED)
                        .map(frame -> new SegmentStub((int) frame.index(), frame.term()))
                : Optional.empty();
    }

    /** Replaces a segment's file, atomically and durably. */
    public void write(Segment segment, StorageId storage) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        SegmentHeader.encode(bytes, segment.number(), storage);
        new Frame(FrameType.FREED, LogRecord.Kind.NO_OP, 0, 0, last, checkpointHash, ByteBuffer.allocate(0))
                .encode(bytes, storage, Positions.of(segment.number(), SegmentHeader.BYTES));
        Path path = segment.path();
        Path unfinished = path.resolveSibling(path.getFileName() + ".stub" + Segment.UNFINISHED);
        try (AppendFile file = AppendFile.open(unfinished)) {
            file.write(bytes.flip(), 0);
            file.resize(BYTES);
        }
        DurableFiles.replace(unfinished, path);
        segment.replacedBy(this);
    }
}
