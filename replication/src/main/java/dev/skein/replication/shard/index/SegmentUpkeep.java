package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Seals, merges and deletes a shard's segments. Each step is bounded and one atomic write. One thread at a time. */
final class SegmentUpkeep {

    private static final int BLOCKS_DELETED_PER_STEP = 1_024;

    private final ShardStore store;
    private final IndexLimits limits;
    private final PendingWrites writes;
    private final SegmentList list;
    private @Nullable SegmentMerge merge;

    /** Where the deletion of the first garbage continues, so that it does not walk its own tombstones. */
    private byte @Nullable [] deleteFrom;

    SegmentUpkeep(ShardStore store, IndexLimits limits) {
        this.store = store;
        this.limits = limits;
        this.writes = new PendingWrites(store);
        this.list = SegmentList.of(store);
    }

    /** To be read only. */
    SegmentList list() {
        return list;
    }

    /** The entries up to this point have no postings. */
    void startAfter(AppliedPoint point) {
        list.sealedIndex = point.index();
        list.sealedSerial = point.shardSerial();
        commit();
    }

    /** Seals the oldest entries that are in no segment. */
    void seal(Progress progress) {
        List<PostingRow> entries = new ArrayList<>();
        int postings = 0;
        long through = progress.index;
        long from = Math.max(list.sealedIndex + 1, progress.trimmedBelow);
        try (Cursor rows = store.ascending(
                Keys.numbered(Keys.ENTRIES, from), Keys.numbered(Keys.ENTRIES, Math.max(from, through + 1)))) {
            for (int seen = 0; rows.next(); seen++) {
                if (seen >= 4 * limits.sealEntries() || postings >= 2 * limits.sealMessages()) {
                    through = Keys.number(rows.key()) - 1;
                    break;
                }
                byte[] row = rows.value();
                if (PostingRow.hasPostings(row)) {
                    PostingRow entry = new PostingRow(row);
                    entries.add(entry);
                    postings += entry.count();
                }
            }
        }
        SegmentWriter segment = new SegmentWriter(list.nextId++, limits.blockBytes(), writes);
        new Sealer(new SortedPostings(entries), segment).write();
        list.add(segment.finish(through));
        list.sealedIndex = through;
        list.sealedSerial = through == progress.index ? progress.shardSerial : list.sealedSerial + postings;
        commit();
    }

    /** Runs were trimmed anywhere in the log. Once they may be half of all postings, every segment is rewritten. */
    void trimmed(long runs) {
        list.trimmedRuns += runs;
        if (list.trimmedRuns >= Math.max(limits.sealMessages(), list.postings() / 2)) {
            list.trimmedRuns = 0;
            list.rewriteBelow = list.nextId;
        }
    }

    /**
     * Takes one step of merging or deleting. Returns whether there was any.
     *
     * @param watermark no entry below this index is retained
     */
    boolean tidy(long watermark, Predicate<PostingList> retained) {
        if (merge != null) {
            if (merge.step(limits.sealMessages(), each -> each.lastIndex() >= watermark && retained.test(each))) {
                merge.replaceInputs(list);
                merge = null;
            }
        } else if (!list.garbage.isEmpty()) {
            deleteBlocks(list.garbage.get(0));
        } else if (list.positionOf(watermark) > 0) {
            list.discard(list.segments.get(0));
        } else if (!startMerge()) {
            return false;
        }
        commit();
        return true;
    }

    private boolean startMerge() {
        List<PostingSegment> inputs = MergePolicy.choose(list, limits.finalBytes());
        if (!inputs.isEmpty()) {
            list.garbage.add(list.nextId);
            merge = new SegmentMerge(store, inputs, new SegmentWriter(list.nextId++, limits.blockBytes(), writes));
        }
        return merge != null;
    }

    private void deleteBlocks(long id) {
        boolean listed = BlockDirectory.exists(store, id);
        LongFunction<byte[]> start = listed ? BlockDirectory::start : PostingSegment::start;
        try (Cursor rows = store.scan(deleteFrom == null ? start.apply(id) : deleteFrom, start.apply(id + 1))) {
            for (int deleted = 0; rows.next(); ) {
                if (deleted >= BLOCKS_DELETED_PER_STEP) {
                    deleteFrom = rows.key();
                    return;
                }
                deleted += listed ? BlockDirectory.removeBlocks(rows.value(), writes) : 1;
                writes.remove(rows.key());
            }
        }
        deleteFrom = null;
        list.garbage.remove(0);
    }

    private void commit() {
        list.write(writes);
        store.write(writes);
        writes.clear();
    }
}
