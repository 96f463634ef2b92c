package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.ReclaimConditions;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.DiskFault;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.nodelog.segment.SegmentHeader;
import dev.skein.replication.nodelog.segment.SegmentScan;
import dev.skein.replication.nodelog.segment.SegmentStub;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Gives disk space back, a bounded piece of work each turn. Runs on the maintenance thread.
 *
 * <p>A segment without live records is deleted when it is the oldest. Elsewhere a {@link SegmentStub} takes its place,
 * if the feature level allows that. A segment that the {@link ReclaimPolicy} chooses is emptied by copying its live
 * records forward.
 */
final class Reclaimer {

    /** Bytes copied in a turn under load, or as many as were appended: copying must keep up and not crowd out. */
    private static final long TURN_BYTES = 4 << 20;

    /** Bytes copied in a turn of an eager log. */
    private static final long EAGER_TURN_BYTES = 64 << 20;

    /** A turn in which less is appended counts as quiet. */
    private static final long QUIET_BYTES = 256 << 10;

    /** Turns in a row that make the log quiet, and turns between two segments that are ended early. */
    private static final int QUIET_TURNS = 5;

    /** Free space that copying leaves for the indexes. */
    private static final long SPARE_BYTES = 8 << 20;

    private final StorageId storage;
    private final LogIndex index;
    private final Segments segments;
    private final LogWriter writer;
    private final SegmentTail tail;
    private final SegmentCopier copier;

    private volatile ReclaimConditions conditions = ReclaimConditions.NONE;
    private long writtenBytes;
    private int quietTurns;
    private int turnsSinceRoll;

    Reclaimer(StorageId storage, LogIndex index, LogWriter writer, SegmentTail tail, IntConsumer onRot) {
        this.storage = storage;
        this.index = index;
        this.segments = index.segments;
        this.writer = writer;
        this.tail = tail;
        this.copier = new SegmentCopier(storage, index, writer, onRot);
    }

    void follow(ReclaimConditions present) {
        conditions = present;
    }

    /** One turn. */
    void run() throws IOException {
        long appended = Math.max(0, tail.writtenBytes() - writtenBytes);
        quietTurns = appended < QUIET_BYTES ? Math.min(quietTurns + 1, QUIET_TURNS) : 0;
        ReclaimPolicy policy = new ReclaimPolicy(
                quietTurns == QUIET_TURNS || conditions.shortOfSpace().getAsBoolean(),
                conditions.anyOrder().getAsBoolean());
        sealIfWasteful(policy);
        removeDead(policy);
        long copied = copy(policy, Math.max(appended, policy.eager() ? EAGER_TURN_BYTES : TURN_BYTES));
        writtenBytes += appended + copied;
    }

    /** A quiet log would keep dead records in the segment being written for ever. */
    private void sealIfWasteful(ReclaimPolicy policy) {
        turnsSinceRoll = Math.min(turnsSinceRoll + 1, QUIET_TURNS);
        Segment newest = segments.newest().orElseThrow();
        boolean canGo = policy.anyOrder() || segments.sealed().isEmpty();
        if (policy.eager() && canGo && turnsSinceRoll == QUIET_TURNS && policy.isWorthCopying(newest)) {
            roll();
        }
    }

    private void roll() {
        turnsSinceRoll = 0;
        writer.write(true, SegmentTail::roll);
        index.persist();
    }

    private long copy(ReclaimPolicy policy, long bytesMax) throws IOException {
        long copied = 0;
        Optional<Segment> next = policy.choose(segments.sealed());
        while (next.isPresent() && copied < bytesMax && hasSpaceFor(next.get())) {
            copied += copier.copy(next.get(), bytesMax - copied);
            removeDead(policy);
            Segment emptied = next.get();
            next = policy.choose(segments.sealed()).filter(segment -> segment != emptied);
        }
        return copied;
    }

    private boolean hasSpaceFor(Segment segment) throws IOException {
        Path directory = segments.directory();
        return DiskFault.below(directory).freeBytes(directory) > segment.liveBytes() + SPARE_BYTES;
    }

    /** Deletes the segments without live records. */
    void removeDead() throws IOException {
        removeDead(new ReclaimPolicy(false, conditions.anyOrder().getAsBoolean()));
    }

    private void removeDead(ReclaimPolicy policy) throws IOException {
        boolean oldest = true;
        for (Segment segment : segments.sealed()) {
            boolean removable = oldest || policy.anyOrder() && segment.stub().isEmpty();
            if (segment.liveBytes() > 0 || !removable) {
                oldest = false;
                continue;
            }
            // What made the records dead must be durable before they go, and a start must not need the segment.
            writer.sync();
            index.persist();
            if (!index.covers(segment.number())) {
                roll();
                return;
            }
            synchronized (segments) {
                if (oldest) {
                    segments.delete(segment);
                } else {
                    free(segment);
                }
            }
        }
    }

    /** Adjacent stubs are merged, so there are never more stubs than segments. */
    private void free(Segment segment) throws IOException {
        Segment before = segments.before(segment).orElseThrow();
        Segment after = segments.after(segment).orElseThrow();
        int last = after.stub().map(SegmentStub::last).orElse(segment.number());
        Optional<SegmentStub> earlier = before.stub();
        if (earlier.isPresent()) {
            new SegmentStub(Math.max(last, earlier.get().last()), earlier.get().checkpointHash())
                    .write(before, storage);
            segments.delete(segment);
        } else {
            new SegmentStub(last, checkpointHash(segment)).write(segment, storage);
        }
        if (after.stub().isPresent()) {
            segments.delete(after);
        }
    }

    private long checkpointHash(Segment segment) throws IOException {
        return new SegmentScan(segment, storage, segment.bytes())
                .frame(SegmentHeader.BYTES)
                .map(checkpoint -> SegmentStub.hash(checkpoint.payload()))
                .orElse(0L);
    }
}
