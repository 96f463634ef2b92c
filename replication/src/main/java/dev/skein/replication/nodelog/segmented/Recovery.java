package dev.skein.replication.nodelog.segmented;

import dev.skein.core.Directories;
import dev.skein.core.FileTree;
import dev.skein.replication.Mutation;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.AppendFile;
import dev.skein.replication.nodelog.index.GroupIndex;
import dev.skein.replication.nodelog.index.Groups;
import dev.skein.replication.nodelog.index.IndexRebuild;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.index.Replay;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.patch.PatchJournal;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentScan;
import dev.skein.replication.nodelog.segment.SegmentStub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the log back after a stop or a crash, and refuses what cannot be proved whole. It starts from the saved
 * {@link LogIndex} and replays the segments after it. Without an index, or when anything contradicts it, all segments
 * are replayed, and that result stands.
 *
 * <p>The rules: segments are numbered without a gap, except where a {@link SegmentStub} stands for some; each that is
 * replayed begins with a checkpoint that equals the state reached so far, and is valid to its end unless it is the
 * last. In the last one a tail that was never said to be synced is cut: it is an unfinished write. The log must reach
 * the durable floor, and each group must have every record that it should have. Anything else is damage. The content
 * of segments that are not replayed is checked by each read and by the scrubber.
 */
final class Recovery {

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final StorageId storage;
    private final Segments segments;
    private final Groups groups;
    private final long floor;
    private final LogIndex index;
    private long end;

    private static final int AGAIN_BYTES = 1 << 20;

    /** Of the page cache, or a multiple. */
    private static final long PAGE_BYTES = 64 << 10;

    /** An open log's index and floor. */
    record Recovered(LogIndex index, DurableFloor floor) {}

    private Recovery(StorageId storage, LogIndex index, long floor) {
        this.storage = storage;
        this.index = index;
        this.segments = index.segments;
        this.groups = index.groups;
        this.floor = floor;
    }

    /** Replays what the index lacks; the log's files end with their last valid frame afterwards. */
    private void run() throws IOException {
        int saved = index.firstUnsaved();
        if (saved != 0 && segments.get(saved) == null) {
            throw NodeLogDamagedException.inIndex("segment " + saved + " is missing");
        }
        checkNumbers();
        Segment newest = segments.newest().orElse(null);
        if (newest != null) {
            Replay replay = new Replay(storage, index);
            replay.sealed(newest.number(), () -> false);
            replayNewest(replay, newest);
        }
        checkFloor();
        checkWhole();
    }

    private void checkNumbers() throws IOException {
        int covered = 0;
        for (Segment segment : segments.all()) {
            if (covered != 0 && segment.number() > covered + 1) {
                throw new NodeLogDamagedException("segment " + (covered + 1) + ": missing");
            }
            readStub(segment);
            covered = Math.max(covered, segment.stub().map(SegmentStub::last).orElse(segment.number()));
        }
    }

    /** A corrupt stub is written again if the index covers it: the index shows whether a live record was lost. */
    private void readStub(Segment segment) throws IOException {
        Optional<SegmentStub> stub = SegmentStub.read(segment, storage);
        if (stub.isPresent()) {
            segment.replacedBy(stub.get());
        } else if (segment.bytes() == SegmentStub.BYTES && segment.isSavedAsStub()) {
            LOG.warn("node log: the stub of segment {} is corrupt and is written again", segment.number());
            new SegmentStub(segments.after(segment).orElseThrow().number() - 1, 0).write(segment, storage);
        }
    }

    private void replayNewest(Replay replay, Segment segment) throws IOException {
        SegmentScan scan = new SegmentScan(segment, storage, segment.bytes());
        long offset = replay.segment(segment, scan);
        if (offset == 0 && segment.number() == index.firstUnsaved()) {
            throw NodeLogDamagedException.inIndex("segment " + segment.number() + " has no checkpoint");
        }
        // A file of no size was created by a process that got no further.
        if (offset < scan.size() || offset == 0) {
            cut(segment, scan, offset);
        }
        if (offset > 0) {
            writeAgain(segment, offset);
            segment.bytes(offset);
        }
        end = segments.newest()
                .map(last -> Positions.of(last.number(), last.bytes()))
                .orElse(0L);
    }

    private void cut(Segment segment, SegmentScan scan, long offset) throws IOException {
        boolean written = !scan.isZeroFrom(offset);
        boolean synced = Positions.of(segment.number(), offset) < floor || written && scan.provesSynced(offset);
        if (synced && !Mutation.DAMAGE_CUT_OFF.isOn()) {
            throw NodeLogDamagedException.at(segment.number(), offset, "a synced record is invalid");
        }
        if (offset == 0) {
            LOG.info("node log: segment {} was never initialised; deleting it", segment.number());
            segments.delete(segment);
            return;
        }
        if (written) {
            LOG.warn("node log: truncating a torn write in segment {} at offset {}", segment.number(), offset);
        }
        try (AppendFile file = AppendFile.open(segment.path())) {
            file.resize(offset);
        }
    }

    /**
     * Writes once more what the floor doesn't vouch for. When a sync has failed the system may go on showing bytes that never reached the disk, and would not write them by
     * itself; they would be acknowledged.
     */
    private void writeAgain(Segment segment, long to) throws IOException {
        long offset = Positions.segment(floor) == segment.number() ? Math.min(to, Positions.offset(floor)) : 0;
        ByteBuffer bytes = ByteBuffer.allocate(AGAIN_BYTES);
        try (AppendFile file = AppendFile.open(segment.path())) {
            for (long from = offset & -PAGE_BYTES; from < to; from += AGAIN_BYTES) {
                bytes.clear().limit((int) Math.min(AGAIN_BYTES, to - from));
                segment.read(bytes, from);
                file.write(bytes.flip(), from);
            }
            file.force();
        }
    }

    private void checkFloor() {
        if (end < floor && !Mutation.DAMAGE_CUT_OFF.isOn()) {
            throw new NodeLogDamagedException("log ends at segment " + Positions.segment(end) + " offset "
                    + Positions.offset(end) + " (expected: at least segment " + Positions.segment(floor) + " offset "
                    + Positions.offset(floor) + ", which was durable)");
        }
    }

    private void checkWhole() {
        Optional<Segment> gone = segments.takeLost();
        if (gone.isPresent()) {
            throw NodeLogDamagedException.inIndex("segment " + gone.get().number() + " is missing or has another size");
        }
        if (index.isComplete()) {
            return;
        }
        for (GroupIndex group : groups.all()) {
            long lost = group.firstLost();
            if (lost != 0 && !Mutation.DAMAGE_CUT_OFF.isOn()) {
                throw new NodeLogDamagedException("group " + group.name() + " index " + lost + ": missing");
            }
        }
        index.markComplete();
    }

    /** Opens or makes the floor, and replays. */
    static Recovered recover(NodeLogConfig config, StorageId storage) {
        try {
            Directories.create(config.directory());
            FileTree.delete(config.directory().resolve(IndexRebuild.DIRECTORY));
            Segments found = new Segments(config.directory());
            found.list();
            new PatchJournal(found, storage, AppendFile::open).recover();
            DurableFloor floor = floor(storage, found);
            try {
                if (DiskDefects.ACTIVE.isPresent()) {
                    DiskDefects.ACTIVE.get().crashed(found, floor.position());
                }
                return new Recovered(replay(config, storage, floor.position()), floor);
            } catch (RuntimeException | IOException refused) {
                floor.close();
                throw refused;
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("node log: cannot read " + config.directory(), failure);
        }
    }

    private static LogIndex replay(NodeLogConfig config, StorageId storage, long floor) throws IOException {
        LogIndex index = new LogIndex(config, storage, LogIndex.DIRECTORY);
        boolean indexed = Files.exists(config.directory().resolve(LogIndex.DIRECTORY));
        try {
            index.segments.list();
            index.load();
            new Recovery(storage, index, floor).run();
            return index;
        } catch (NodeLogDamagedException damaged) {
            index.close();
            index.database.delete();
            if (!indexed) {
                throw damaged;
            }
            LOG.warn("node log: {}; reading all segments", damaged.getMessage());
            return replay(config, storage, floor);
        } catch (RuntimeException | IOException failed) {
            index.close();
            throw failed;
        }
    }

    private static DurableFloor floor(StorageId storage, Segments segments) throws IOException {
        DurableFloor found = DurableFloor.open(segments.directory(), storage).orElse(null);
        if (found != null) {
            return found;
        }
        if (segments.oldest().isPresent()) {
            throw new NodeLogDamagedException("floor: missing although there are segments");
        }
        return DurableFloor.create(segments.directory(), storage);
    }
}
