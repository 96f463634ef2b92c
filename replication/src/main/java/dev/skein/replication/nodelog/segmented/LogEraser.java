package dev.skein.replication.nodelog.segmented;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.core.Checks;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.index.GroupIndex;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.patch.ErasedSegments;
import dev.skein.replication.nodelog.patch.Patch;
import dev.skein.replication.nodelog.patch.PatchJournal;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentScan;
import dev.skein.replication.nodelog.segment.UnerasedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/**
 * Erases bytes from the log by overwriting them in place, in sealed segments and in the active one. Frames keep their
 * position and length, so the index does not change, and erasing a message writes little more than its own bytes.
 * Live records are redacted by their owner; dead records lose their whole payload.
 *
 * <p>Used by one thread, which must not be interrupted; every method blocks for the disk. The monitor of
 * {@link LogMaintenance} keeps records from being copied and segments from being deleted meanwhile. The monitor of
 * {@link LogScrub}, taken second, keeps a repair from replacing a segment with an earlier copy. The writer is never
 * waited for under the second one, because the writer may itself be waiting for a repair.
 */
public final class LogEraser {

    /** Limits of one journal: they bound the memory, and how long reclaiming and repair wait. */
    private static final int BATCH_PATCHES = 16_384;

    private static final long BATCH_BYTES = 8 << 20;

    private final StorageId storage;
    private final LogIndex index;
    private final Parts parts;
    private final ErasedSegments erased;
    private final AtomicLong bytesErased = new AtomicLong();

    /** The parts of the log that erasing works with. */
    record Parts(
            LogWriter writer,
            SegmentTail tail,
            LogMaintenance maintenance,
            LogScrub scrub,
            PatchJournal journal,
            IntConsumer onCorruptSegment) {}

    /** Gives the new payload of a data record. */
    public interface Redaction {

        /** Returns as many bytes, or the same instance if nothing changes. */
        ByteString redact(long index, ByteString payload);
    }

    LogEraser(StorageId storage, LogIndex index, Parts parts) throws IOException {
        this.storage = storage;
        this.index = index;
        this.parts = parts;
        this.erased = new ErasedSegments(index.segments, storage);
        erased.load();
    }

    /** Bytes overwritten since the log was opened; any thread. */
    public long bytesErased() {
        return bytesErased.get();
    }

    /**
     * Durably redacts data records of a group. Indexes that the log does not have are skipped. Earlier copies of a
     * record are dead records, and are left to {@link #eraseDead}.
     *
     * @param indexes distinct, and below the group's Raft first index
     * @throws NodeLogDamagedException if a record is corrupt; its repair has been requested
     */
    public void redact(String group, List<Long> indexes, Redaction redaction) throws IOException {
        Iterator<Long> left = indexes.iterator();
        while (left.hasNext()) {
            synchronized (parts.maintenance()) {
                // After a crash, a record must be found in the copy that is redacted now.
                parts.writer().sync();
                Optional<GroupIndex> found = index.groups.find(group);
                if (found.isEmpty()) {
                    return;
                }
                overwrite(() -> redactSome(found.get(), left, redaction));
            }
        }
    }

    private List<Patch> redactSome(GroupIndex group, Iterator<Long> left, Redaction redaction) throws IOException {
        List<Patch> patches = new ArrayList<>();
        for (long bytes = 0; left.hasNext() && bytes < BATCH_BYTES && patches.size() < BATCH_PATCHES; ) {
            long at = left.next();
            Checks.check(at < group.first(), "index", at, "one that Raft has released");
            Optional<GroupIndex.Place> place = group.place(at);
            if (place.isPresent()) {
                patches.addAll(redact(place.get(), redaction));
                bytes += place.get().frameBytes();
            }
        }
        return patches;
    }

    private List<Patch> redact(GroupIndex.Place place, Redaction redaction) throws IOException {
        ByteBuffer stored = read(place);
        Frame frame = Frame.decode(stored, 0);
        if (frame.kind() != LogRecord.Kind.DATA) {
            return List.of();
        }
        ByteString payload = UnsafeByteOperations.unsafeWrap(frame.payload());
        ByteString redacted = redaction.redact(frame.index(), payload);
        Checks.check(redacted.size() == payload.size(), "redacted bytes", redacted.size(), "as many as before");
        return redacted.equals(payload)
                ? List.of()
                : Patch.between(
                        stored, encode(frame, redacted.asReadOnlyByteBuffer(), place.position()), place.position());
    }

    private ByteBuffer read(GroupIndex.Place place) throws IOException {
        int number = Positions.segment(place.position());
        Segment segment = index.segments.get(number);
        ByteBuffer bytes = ByteBuffer.allocate(place.frameBytes());
        if (segment != null) {
            segment.read(bytes, Positions.offset(place.position()));
        }
        if (!Frame.fills(bytes, storage, place.position())) {
            // A record that is being backfilled is indexed before it is written.
            throw place.position() < parts.tail().syncedTo()
                    ? corrupt(number, Positions.offset(place.position()))
                    : new IllegalStateException("the record is still being written");
        }
        return bytes.flip();
    }

    /** Makes what the groups have released dead now, and deletes the segments that this empties. */
    public void release() throws IOException {
        parts.maintenance().release();
    }

    /** The numbers of the segments that need {@link #eraseDead}. */
    public List<Integer> segmentsToErase() {
        return index.segments.all().stream()
                .filter(segment -> !segment.unerased().isEmpty())
                .map(Segment::number)
                .toList();
    }

    /**
     * Durably overwrites the payloads of a segment's dead data records with zeros.
     *
     * @throws NodeLogDamagedException if the segment is corrupt; its repair has been requested
     */
    public void eraseDead(int number) throws IOException {
        synchronized (parts.maintenance()) {
            Segment segment = index.segments.get(number);
            if (segment == null || segment.unerased().isEmpty()) {
                return;
            }
            long deadBytes = segment.deadBytes();
            List<UnerasedRecords.Range> ranges = segment.unerased().take();
            try {
                eraseDead(segment, ranges);
            } catch (IOException | RuntimeException failed) {
                segment.unerased().addAll();
                throw failed;
            }
            erased.erased(segment, deadBytes);
        }
    }

    private void eraseDead(Segment segment, List<UnerasedRecords.Range> ranges) throws IOException {
        // The first sync writes the records that died in the writer's buffer. The second lets it index all that it
        // has written, so that none of those looks dead.
        parts.writer().sync();
        SegmentScan scan = new SegmentScan(segment, storage, segment.bytes());
        parts.writer().sync();
        List<Patch> patches = new ArrayList<>();
        for (UnerasedRecords.Range range : ranges) {
            for (long offset = range.from(); offset < Math.min(range.to(), scan.size()); ) {
                Frame frame = frameAt(segment, scan, offset);
                zeroIfDead(frame, Positions.of(segment.number(), offset)).ifPresent(patches::add);
                if (isFull(patches, Positions.of(segment.number(), offset))) {
                    overwriteDead(patches);
                }
                offset += frame.paddedBytes();
            }
        }
        overwriteDead(patches);
    }

    private static boolean isFull(List<Patch> patches, long position) {
        return patches.size() == BATCH_PATCHES
                || (!patches.isEmpty() && position - patches.get(0).position() >= BATCH_BYTES);
    }

    private Frame frameAt(Segment segment, SegmentScan scan, long offset) throws IOException {
        return scan.frame(offset).orElseThrow(() -> corrupt(segment.number(), offset));
    }

    /** The patch covers the whole frame, so it is valid whatever a repair has put there since. */
    private Optional<Patch> zeroIfDead(Frame frame, long position) {
        if (frame.kind() != LogRecord.Kind.DATA
                || frame.hasZeroPayload()
                || index.groups.isAt(frame.group(), frame.index(), position)) {
            return Optional.empty();
        }
        ByteBuffer zeroed = encode(frame, ByteBuffer.allocate(frame.payload().remaining()), position);
        return Optional.of(new Patch(
                position, ByteString.copyFrom(zeroed, Frame.HEADER_BYTES), frame.paddedBytes() - Frame.HEADER_BYTES));
    }

    private void overwriteDead(List<Patch> patches) throws IOException {
        if (!patches.isEmpty()) {
            // What made the records dead must be durable, or a crash would revive them empty.
            parts.writer().sync();
            overwrite(() -> patches);
            patches.clear();
        }
    }

    /** Remembers across a restart which segments {@link #eraseDead} has finished. */
    public void saveProgress() throws IOException {
        erased.save();
    }

    private ByteBuffer encode(Frame frame, ByteBuffer payload, long position) {
        ByteBuffer bytes = ByteBuffer.allocate(frame.paddedBytes());
        new Frame(frame.type(), frame.kind(), frame.group(), frame.synced(), frame.index(), frame.term(), payload)
                .encode(bytes, storage, position);
        return bytes.flip();
    }

    /** Computes and applies patches while no repair is under way. */
    private void overwrite(PatchSource source) throws IOException {
        try {
            synchronized (parts.scrub()) {
                List<Patch> patches = source.patches();
                if (!patches.isEmpty()) {
                    parts.journal().overwrite(patches);
                    bytesErased.addAndGet(
                            patches.stream().mapToLong(Patch::length).sum());
                }
            }
        } catch (IOException failed) {
            if (parts.journal().hasFailed()) {
                parts.writer().abort(failed);
            }
            throw failed;
        }
    }

    private interface PatchSource {
        List<Patch> patches() throws IOException;
    }

    private NodeLogDamagedException corrupt(int segment, long offset) {
        parts.onCorruptSegment().accept(segment);
        return NodeLogDamagedException.at(segment, offset, "corrupt; erasure waits for the repair");
    }
}
