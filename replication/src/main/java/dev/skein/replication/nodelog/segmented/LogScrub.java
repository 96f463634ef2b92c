package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.nodelog.ScrubResult;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.patch.PatchJournal;
import dev.skein.replication.nodelog.segment.DiskReader;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentHeader;
import dev.skein.replication.nodelog.segment.SegmentScan;
import dev.skein.replication.nodelog.segment.SegmentStub;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads sealed segments again and mends what has rotted: see {@link SegmentRepair}. Segments are searched by any thread, mended by one at a
 * time. The segment being written is left alone: what is in it was written a moment ago, and a damaged record there stops the node
 * when it is read.
 */
public final class LogScrub {

    private static final Logger LOG = LoggerFactory.getLogger(LogScrub.class);

    /** Bytes between two calls of the pace. */
    private static final int STEP_BYTES = 256 << 10;

    private final StorageId storage;
    private final Segments segments;
    private final LogIndex index;
    private final DurableFloor floor;
    private final PatchJournal journal;

    /**
     * The scrub of one log.
     *
     */
    LogScrub(StorageId storage, LogIndex index, DurableFloor floor, PatchJournal journal) {
        this.journal = journal;
        this.storage = storage;
        this.segments = index.segments;
        this.index = index;
        this.floor = floor;
    }

    /** A stretch of a segment that is not valid; ends where valid frames begin again, or with the segment. */
    record Range(long from, long to) {}

    /** Sealed segments, oldest first. */
    public List<Integer> sealed() {
        return segments.sealed().stream().map(Segment::number).toList();
    }

    /** Deletes what an unfinished repair of an earlier process left behind. */
    void sweep() throws IOException {
        try (Stream<Path> files = Files.list(segments.directory())) {
            for (Path file : (Iterable<Path>) files::iterator) {
                if (file.toString().endsWith(Segment.UNFINISHED)) {
                    Files.delete(file);
                }
            }
        }
    }

    /**
     * Reads a sealed segment, and mends it if something in it is not what was written.
     *
     * @param copies asked for records that can't be read here any more
     * @param pace told of bytes read; may block
     * @throws NodeLogDamagedException when the damage can never be mended: the storage must be quarantined
     */
    public ScrubResult scrub(int number, RecordCopies copies, LongConsumer pace) throws IOException {
        Segment segment = segments.get(number);
        if (segment == null || segment.bytes() == 0 || !sealed().contains(number)) {
            return ScrubResult.NOTHING;
        }
        if (segment.stub().isPresent()) {
            return scrubStub(segment);
        }
        try {
            return find(segment, pace).isEmpty() ? ScrubResult.clean(segment.bytes()) : mend(segment, copies);
        } catch (ClosedChannelException | NoSuchFileException reclaimed) {
            return ScrubResult.NOTHING;
        } catch (IOException | NodeLogDamagedException failed) {
            if (isReclaimed(segment)) {
                return ScrubResult.NOTHING;
            }
            throw failed;
        }
    }

    private boolean isReclaimed(Segment segment) {
        synchronized (segments) {
            return segments.get(segment.number()) != segment || segment.stub().isPresent();
        }
    }

    private ScrubResult scrubStub(Segment segment) throws IOException {
        synchronized (segments) {
            if (segments.get(segment.number()) != segment || isIntactStub(segment)) {
                return ScrubResult.clean(SegmentStub.BYTES);
            }
            LOG.warn("node log: the stub of segment {} is corrupt and is written again", segment.number());
            segment.stub().orElseThrow().write(segment, storage);
            return new ScrubResult(SegmentStub.BYTES, 1, 1, Optional.empty());
        }
    }

    private boolean isIntactStub(Segment segment) throws IOException {
        segment.reopen();
        return segment.path().toFile().length() == SegmentStub.BYTES
                && SegmentStub.read(segment, storage).equals(segment.stub());
    }

    /** Reads the log index again. The maintenance thread rebuilds a corrupt one. */
    public ScrubResult scrubIndex(LongConsumer pace) {
        boolean known = index.database.isCorrupt();
        AtomicLong bytes = new AtomicLong();
        index.database.verify(read -> {
            bytes.addAndGet(read);
            pace.accept(read);
        });
        int found = !known && index.database.isCorrupt() ? 1 : 0;
        return new ScrubResult(bytes.get(), found, found, Optional.empty());
    }

    // Looked at again: somebody else may have mended it meanwhile.
    private synchronized ScrubResult mend(Segment segment, RecordCopies copies) throws IOException {
        if (journal.hasFailed()) {
            throw new IOException("an erasure was interrupted; a restart finishes it");
        }
        List<Range> damage = find(segment, ignored -> {});
        if (damage.isEmpty()) {
            return ScrubResult.clean(segment.bytes());
        }
        LOG.warn("node log: segment {} is corrupt at {}", segment.number(), damage);
        Segment next = segments.get(segment.number() + 1);
        if (next == null || next.bytes() == 0) {
            String why = "segment " + segment.number() + ": corrupt, and the next segment is still being created";
            return new ScrubResult(segment.bytes(), damage.size(), 0, Optional.of(why));
        }
        SegmentRepair repair = new SegmentRepair(storage, index, segment, next, copies);
        Optional<String> missing;
        try {
            missing = repair.rebuild(damage);
        } catch (IOException | RuntimeException failed) {
            repair.discard();
            throw failed;
        }
        if (missing.isPresent()) {
            repair.discard();
            return new ScrubResult(segment.bytes(), damage.size(), 0, missing);
        }
        synchronized (segments) {
            if (!isReclaimed(segment)) {
                repair.install();
                LOG.info("node log: segment {} is repaired", segment.number());
            } else {
                repair.discard();
            }
        }
        return new ScrubResult(segment.bytes(), damage.size(), damage.size(), Optional.empty());
    }

    /** What is not valid in a segment, ascending. */
    private List<Range> find(Segment segment, LongConsumer pace) throws IOException {
        try (DiskReader disk = new DiskReader(segment)) {
            return find(new SegmentScan(segment, storage, segment.bytes(), disk), pace);
        }
    }

    private static List<Range> find(SegmentScan scan, LongConsumer pace) throws IOException {
        List<Range> damage = new ArrayList<>();
        if (!scan.hasHeader()) {
            damage.add(new Range(0, SegmentHeader.BYTES));
        }
        long told = 0;
        long offset = SegmentHeader.BYTES;
        while (offset < scan.size()) {
            long next = scan.frame(offset).map(Frame::paddedBytes).orElse(0) + offset;
            if (next == offset) {
                next = nextValid(scan, offset);
                damage.add(new Range(offset, next));
            }
            offset = next;
            if (offset - told >= STEP_BYTES) {
                pace.accept(offset - told);
                told = offset;
            }
        }
        pace.accept(offset - told);
        return damage;
    }

    private static long nextValid(SegmentScan scan, long invalid) throws IOException {
        for (long at = invalid + 8; at < scan.size(); at += 8) {
            if (scan.frame(at).isPresent()) {
                return at;
            }
        }
        return scan.size();
    }

    /** Reads the floor's file again. */
    public ScrubResult scrubFloor() throws IOException {
        return floor.scrub();
    }
}
