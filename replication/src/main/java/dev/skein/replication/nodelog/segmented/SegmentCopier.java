package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.index.GroupIndex;
import dev.skein.replication.nodelog.index.Groups;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.FrameType;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentHeader;
import dev.skein.replication.nodelog.segment.SegmentScan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/** Copies a segment's live records to the end of the log, a bounded amount at a time. Maintenance thread only. */
final class SegmentCopier {

    /** Bytes copied in one request to the writer. */
    private static final int REQUEST_BYTES = 256 << 10;

    private final StorageId storage;
    private final Segments segments;
    private final Groups groups;
    private final LogWriter writer;
    private final IntConsumer onCorruptSegment;

    /** Where the last call stopped. */
    private long resumeAt;

    SegmentCopier(StorageId storage, LogIndex index, LogWriter writer, IntConsumer onCorruptSegment) {
        this.storage = storage;
        this.segments = index.segments;
        this.groups = index.groups;
        this.writer = writer;
        this.onCorruptSegment = onCorruptSegment;
    }

    /** Copies until the segment is empty or about {@code bytesMax} are copied; returns how many were. */
    long copy(Segment segment, long bytesMax) throws IOException {
        SegmentScan scan = new SegmentScan(segment, storage, segment.bytes());
        List<LiveRecord> pending = new ArrayList<>();
        long copied = 0;
        long written = 0;
        long offset = Positions.segment(resumeAt) == segment.number() ? Positions.offset(resumeAt) : 0;
        offset = Math.max(offset, SegmentHeader.BYTES);
        while (offset < segment.bytes() && copied < bytesMax) {
            Optional<Frame> frame = frameAt(scan, offset);
            if (frame.isEmpty()) {
                // Copying goes on once the segment is repaired.
                onCorruptSegment.accept(segment.number());
                break;
            }
            long position = Positions.of(segment.number(), offset);
            if (groups.isAt(frame.get().group(), frame.get().index(), position)) {
                pending.add(LiveRecord.copyOf(frame.get(), position));
                copied += frame.get().paddedBytes();
            }
            if (copied - written >= REQUEST_BYTES) {
                relocate(pending);
                pending = new ArrayList<>();
                written = copied;
            }
            offset += frame.get().paddedBytes();
        }
        relocate(pending);
        resumeAt = offset < segment.bytes() ? Positions.of(segment.number(), offset) : 0;
        return copied;
    }

    /** A repair replaces the file under this lock. The lock is not held while the writer is waited for. */
    private Optional<Frame> frameAt(SegmentScan scan, long offset) throws IOException {
        synchronized (segments) {
            return scan.frame(offset);
        }
    }

    private void relocate(List<LiveRecord> records) {
        writer.write(false, tail -> {
            for (LiveRecord live : records) {
                long index = live.record().index();
                if (groups.isAt(live.group(), index, live.position())) {
                    GroupIndex group = groups.require(live.group());
                    long copy = tail.write(FrameType.RELOCATED, live.group(), live.record());
                    tail.afterFlush(() -> group.relocate(index, live.position(), copy, live.frameBytes()));
                }
            }
        });
    }
}
