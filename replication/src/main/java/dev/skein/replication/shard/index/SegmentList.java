package dev.skein.replication.shard.index;

import com.google.common.collect.Lists;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A shard's segments: one row, which changes in the same write as the blocks that complete a segment. */
final class SegmentList {

    /** Every retained posting up to this Raft index is in a segment. */
    long sealedIndex;

    /** No more than the shard serial of that entry. */
    long sealedSerial;

    long nextId = 1;

    /** Runs that were trimmed since all segments were last marked for a rewrite. */
    long trimmedRuns;

    /** Segments with a lower id are rewritten to drop those runs. */
    long rewriteBelow;

    /** In log order. */
    final List<PostingSegment> segments = new ArrayList<>();

    /** Ids whose blocks must be deleted. An unfinished merge is among them, in case of a restart. */
    final List<Long> garbage = new ArrayList<>();

    static SegmentList of(StoreReader store) {
        SegmentList list = new SegmentList();
        byte[] stored = store.get(Keys.start(Keys.SEGMENTS));
        if (stored != null) {
            RowReader row = new RowReader(stored);
            list.sealedIndex = row.number();
            list.sealedSerial = row.number();
            list.nextId = row.number();
            list.trimmedRuns = row.number();
            list.rewriteBelow = row.number();
            for (int left = row.count(1); left > 0; left--) {
                list.segments.add(new PostingSegment(row.number(), row.number(), row.number(), row.number()));
            }
            for (int left = row.count(1); left > 0; left--) {
                list.garbage.add(row.number());
            }
        }
        return list;
    }

    void write(PendingWrites writes) {
        RowWriter row = new RowWriter().number(sealedIndex).number(sealedSerial).number(nextId);
        row.number(trimmedRuns).number(rewriteBelow).number(segments.size());
        segments.forEach(each -> row.number(each.id())
                .number(each.lastIndex())
                .number(each.postings())
                .number(each.bytes()));
        row.number(garbage.size());
        garbage.forEach(row::number);
        writes.put(Keys.start(Keys.SEGMENTS), row.done());
    }

    /** The position of the first segment that reaches an entry; their number if none does. */
    int positionOf(long index) {
        int found = Collections.binarySearch(Lists.transform(segments, PostingSegment::lastIndex), index);
        return found >= 0 ? found : -found - 1;
    }

    long postings() {
        return segments.stream().mapToLong(PostingSegment::postings).sum();
    }

    /** Adds a complete segment, unless it is empty. */
    void add(PostingSegment segment) {
        garbage.remove(Long.valueOf(segment.id()));
        if (segment.postings() > 0) {
            segments.add(positionOf(segment.lastIndex()), segment);
        }
    }

    void discard(PostingSegment segment) {
        segments.remove(segment);
        garbage.add(segment.id());
    }
}
