package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.nodelog.index.GroupIndex;
import dev.skein.replication.nodelog.index.PositionPage;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.FrameType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A group's handle on the segmented log. Thread-safe; writes go through the writer, reads to the group's index. */
final class SegmentedGroupLog implements GroupLog {

    /** Gaps written in one request: others wait meanwhile. */
    private static final int GAPS_AT_ONCE = 100;

    private final SegmentedNodeLog log;
    private final GroupIndex index;
    private final LogWriter writer;
    private volatile FsyncMode mode = FsyncMode.ALWAYS;
    private final CommittedMark committed;
    private volatile long retainFrom;

    /** What nobody needs, and Raft perhaps still does. */
    private final AtomicReference<List<IndexRange>> unneeded = new AtomicReference<>(List.of());

    private volatile boolean dropped;

    SegmentedGroupLog(SegmentedNodeLog log, GroupIndex index, LogWriter writer) {
        this.log = log;
        this.index = index;
        this.writer = writer;
        this.committed = new CommittedMark(index::termAt);
    }

    GroupIndex index() {
        return index;
    }

    @Override
    public String name() {
        return index.name();
    }

    @Override
    public long firstIndex() {
        return index.first();
    }

    @Override
    public long lastIndex() {
        return index.last();
    }

    @Override
    public long termAt(long at) {
        return index.termAt(at);
    }

    @Override
    public long estimatedBytes() {
        return index.estimatedBytes();
    }

    @Override
    public List<Long> configurationIndexes() {
        return index.configurations();
    }

    @Override
    public void append(List<LogRecord> records) {
        write(mode == FsyncMode.ALWAYS || holdsConfiguration(records), tail -> {
            LogRecords.checkAppend(records, index.last(), index.termAt(index.last()));
            for (LogRecord record : records) {
                long position = tail.write(FrameType.ENTRY, index.number(), record);
                index.append(record.kind(), record.index(), record.term(), position, frameBytes(record));
            }
        });
    }

    @Override
    public Optional<LogRecord> read(long at) {
        return log.read(index, at);
    }

    @Override
    public Optional<RecordBytes> open(long at) {
        return log.open(index, at);
    }

    @Override
    public void truncatePrefix(long firstKept) {
        write(true, tail -> {
            if (firstKept > index.last() + 1) {
                stageReset(tail, firstKept);
            } else if (firstKept > index.first()) {
                tail.write(FrameType.TRUNCATE_PREFIX, index.number(), firstKept, 0);
                index.cutBelow(firstKept);
            }
        });
    }

    @Override
    public void truncateSuffix(long lastKept) {
        write(true, tail -> {
            LogRecords.checkTruncateSuffix(name(), lastKept, index.first(), committed.index());
            if (lastKept < index.last()) {
                tail.write(FrameType.TRUNCATE_SUFFIX, index.number(), lastKept, 0);
                index.cutAbove(lastKept);
            }
        });
    }

    @Override
    public void reset(long nextIndex) {
        LogRecords.checkReset(nextIndex);
        write(true, tail -> stageReset(tail, nextIndex));
    }

    private void stageReset(SegmentTail tail, long nextIndex) throws IOException {
        long readable = committedIndex();
        tail.write(FrameType.RESET, index.number(), nextIndex, readable);
        index.reset(nextIndex, readable);
    }

    @Override
    public void committed(long at, long term) {
        committed.tell(at, term);
    }

    // Raft only ever lets go of committed records.
    @Override
    public long committedIndex() {
        return Math.max(committed.index(), index.first() - 1);
    }

    @Override
    public void retainFrom(long at) {
        retainFrom = Math.max(retainFrom, at);
    }

    @Override
    public void letGo(List<IndexRange> ranges) {
        unneeded.set(List.copyOf(ranges));
    }

    @Override
    public Optional<IndexRange> gapAt(long at) {
        return index.gapAt(at);
    }

    /** Makes {@link #retainFrom} and {@link #letGo} effective as far as Raft allows. */
    void writeRetention(BooleanSupplier stopping) {
        writeRetained(stopping);
        writeGaps(stopping);
    }

    private void writeRetained(BooleanSupplier stopping) {
        long wanted = Math.min(retainFrom, index.first());
        while (!dropped && index.retained() < Math.min(wanted, index.first()) && !stopping.getAsBoolean()) {
            long step = index.step(index.retained(), wanted - 1) + 1;
            writer.write(false, tail -> {
                long from = Math.min(step, index.first());
                if (!dropped && from > index.retained()) {
                    tail.write(FrameType.RETAIN, index.number(), from, 0);
                    index.retain(from);
                }
            });
        }
    }

    private void writeGaps(BooleanSupplier stopping) {
        List<IndexRange> wanted = unneeded.get();
        long first = index.first();
        List<IndexRange> pending = new ArrayList<>();
        for (IndexRange range : wanted) {
            long end = Math.min(range.to(), first - 1);
            for (long from = Math.max(range.from(), index.retained()); from <= end && !stopping.getAsBoolean(); ) {
                IndexRange step = new IndexRange(from, index.step(from, end));
                index.gapFor(step).ifPresent(gap -> pending.add(step));
                if (pending.size() == GAPS_AT_ONCE || step.to() - step.from() > PositionPage.SLOTS) {
                    writeGaps(pending);
                }
                from = step.to() + 1;
            }
        }
        writeGaps(pending);
        unneeded.compareAndSet(
                wanted, wanted.stream().filter(range -> range.to() >= first).toList());
    }

    private void writeGaps(List<IndexRange> pending) {
        if (!pending.isEmpty()) {
            writer.write(false, tail -> {
                for (IndexRange range : pending) {
                    writeGap(tail, range);
                }
            });
            pending.clear();
        }
    }

    private void writeGap(SegmentTail tail, IndexRange range) throws IOException {
        Optional<IndexRange> gap = dropped ? Optional.empty() : index.gapFor(range);
        if (gap.isPresent()) {
            LogRecord record = LogRecord.gap(gap.get());
            long position = tail.write(FrameType.RELOCATED, index.number(), record);
            index.letGo(record.term(), record.index(), position, frameBytes(record));
        }
    }

    @Override
    public long retainedFrom() {
        return index.retained();
    }

    @Override
    public List<IndexRange> missing() {
        return index.holes();
    }

    @Override
    public Optional<IndexRange> missingFrom(long at) {
        return index.holeFrom(at);
    }

    @Override
    public void backfill(List<LogRecord> records) {
        write(true, tail -> {
            for (LogRecord record : records) {
                if (record.kind() == LogRecord.Kind.GAP) {
                    writeGap(tail, new IndexRange(record.term(), record.index()));
                } else if (index.lacks(record.index())) {
                    long position = tail.write(FrameType.BACKFILL, index.number(), record);
                    index.backfill(record.kind(), record.index(), position, frameBytes(record));
                }
            }
        });
    }

    @Override
    public void fsync(FsyncMode next) {
        mode = next;
    }

    @Override
    public void drop() {
        if (!dropped && index.step(0, index.last()) < index.last()) {
            // In steps: clearing a long history at once would stall the writer.
            truncatePrefix(index.last() + 1);
            retainFrom(Long.MAX_VALUE);
            writeRetained(() -> false);
        }
        dropped = true;
        log.drop(index);
    }

    private void write(boolean synced, WriteRequest.Staging staging) {
        writer.write(synced, tail -> {
            if (dropped) {
                throw new IllegalStateException(name() + ": the group's log has been dropped");
            }
            staging.stage(tail);
        });
    }

    private static boolean holdsConfiguration(List<LogRecord> records) {
        return records.stream().anyMatch(record -> record.kind() == LogRecord.Kind.CONFIGURATION);
    }

    private static int frameBytes(LogRecord record) {
        return Frame.paddedBytes(record.payload().remaining());
    }
}
