package dev.skein.replication.nodelog.index;

import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.FrameType;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentHeader;
import dev.skein.replication.nodelog.segment.SegmentScan;
import dev.skein.replication.nodelog.segment.SegmentStub;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads segments in order into a {@link LogIndex}, from where its saved state ends, and saves the index at every
 * segment boundary. So it needs the heap of one segment, and a replay that is cut off resumes. Never changes a
 * segment. One thread.
 */
public final class Replay {

    private static final Logger LOG = LoggerFactory.getLogger(Replay.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StorageId storage;
    private final LogIndex index;
    private final Groups groups;

    /** Whether the groups are in the state that the next checkpoint must have; not at first, and not after a stub. */
    private boolean continuous;

    private long reportedNanos = System.nanoTime();

    public Replay(StorageId storage, LogIndex index) {
        this.storage = storage;
        this.index = index;
        this.groups = index.groups;
        this.continuous = index.firstUnsaved() != 0;
    }

    /**
     * Replays the segments below a number; each must be valid to its end.
     *
     * @return false when it was stopped
     */
    public boolean sealed(int below, BooleanSupplier stopping) throws IOException {
        for (Segment segment : index.segments.between(index.firstUnsaved(), below)) {
            if (stopping.getAsBoolean()) {
                return false;
            }
            Optional<SegmentStub> stub = SegmentStub.read(segment, storage);
            if (stub.isPresent()) {
                skip(segment, stub.get());
            } else {
                SegmentScan scan = new SegmentScan(segment, storage, segment.bytes());
                long offset = segment(segment, scan);
                if (offset < scan.size()) {
                    throw NodeLogDamagedException.at(segment.number(), offset, "invalid record");
                }
            }
            report(segment, below);
        }
        Segment next = index.segments.get(below);
        if (!continuous && next != null) {
            checkpoint(next, new SegmentScan(next, storage, next.bytes()));
        }
        return true;
    }

    private void skip(Segment segment, SegmentStub stub) {
        if (continuous && !stub.follows(groups.checkpoint())) {
            throw differs(segment);
        }
        continuous = false;
    }

    /** Replays a segment as far as it is valid and returns that offset; 0 when it has no header and checkpoint. */
    public long segment(Segment segment, SegmentScan scan) throws IOException {
        long offset = checkpoint(segment, scan);
        if (offset > 0) {
            index.save(segment.number());
            offset = frames(segment, scan, offset);
        }
        Optional<String> later = scan.laterFormatAt(offset);
        if (later.isPresent()) {
            throw new UnsupportedFormatException("segment " + segment.number() + ": " + later.get());
        }
        return offset;
    }

    private long checkpoint(Segment segment, SegmentScan scan) throws IOException {
        Frame frame = scan.hasHeader() ? scan.frame(SegmentHeader.BYTES).orElse(null) : null;
        if (frame == null || frame.type() != FrameType.CHECKPOINT) {
            return 0;
        }
        if (!continuous) {
            try {
                groups.restore(frame.payload());
            } catch (IllegalStateException impossible) {
                throw contradicts(segment, impossible);
            }
            continuous = true;
        } else if (!ByteBuffer.wrap(groups.checkpoint()).equals(frame.payload())) {
            throw differs(segment);
        }
        return (long) SegmentHeader.BYTES + frame.paddedBytes();
    }

    private long frames(Segment segment, SegmentScan scan, long start) throws IOException {
        long offset = start;
        try {
            for (Optional<Frame> frame = scan.frame(offset); frame.isPresent(); frame = scan.frame(offset)) {
                groups.replay(frame.get(), Positions.of(segment.number(), offset));
                offset += frame.get().paddedBytes();
            }
        } catch (IllegalStateException impossible) {
            throw contradicts(segment, impossible);
        }
        return offset;
    }

    private void report(Segment segment, int below) {
        if (System.nanoTime() - reportedNanos > PROGRESS_NANOS) {
            reportedNanos = System.nanoTime();
            LOG.info("log index: reading segment {} of {}", segment.number(), below);
        }
    }

    private static NodeLogDamagedException differs(Segment segment) {
        return NodeLogDamagedException.at(
                segment.number(), SegmentHeader.BYTES, "checkpoint differs from the segments before it");
    }

    private static NodeLogDamagedException contradicts(Segment segment, IllegalStateException impossible) {
        return new NodeLogDamagedException("segment " + segment.number() + ": " + impossible.getMessage(), impossible);
    }
}
