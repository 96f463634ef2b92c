package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.List;

/** Writes sorted postings into a segment, as lists by channel. */
final class Sealer {

    private static final int LIST_POSTINGS_MAX = 32;

    private final RowWriter buffer = new RowWriter();

    void write(SortedPostings postings, SegmentWriter segment) {
        List<PostingRow.Linked> sameHash = new ArrayList<>();
        for (int i = 0; i < postings.size(); i++) {
            sameHash.add(postings.get(i));
            if (i + 1 == postings.size() || postings.hash(i + 1) != postings.hash(i)) {
                write(postings.hash(i), sameHash, segment);
                sameHash.clear();
            }
        }
    }

    /** The sort is stable, so each channel's postings stay in log order. Names that collide only make it slower. */
    private void write(int hash, List<PostingRow.Linked> postings, SegmentWriter segment) {
        if (isOneList(postings)) {
            segment.add(PostingList.of(hash, postings, buffer));
            return;
        }
        postings.sort((one, other) -> PostingList.compareNames(one.channel(), other.channel()));
        int from = 0;
        for (int to = 1; to <= postings.size(); to++) {
            if (to == postings.size()
                    || to - from == LIST_POSTINGS_MAX
                    || !continues(postings.get(to - 1), postings.get(to))) {
                segment.add(PostingList.of(hash, postings.subList(from, to), buffer));
                from = to;
            }
        }
    }

    private static boolean isOneList(List<PostingRow.Linked> postings) {
        boolean one = postings.size() <= LIST_POSTINGS_MAX;
        for (int i = 1; one && i < postings.size(); i++) {
            one = continues(postings.get(i - 1), postings.get(i));
        }
        return one;
    }

    private static boolean continues(PostingRow.Linked before, PostingRow.Linked next) {
        return before.posting().lastSerial() + 1 == next.posting().firstSerial()
                && PostingList.compareNames(before.channel(), next.channel()) == 0;
    }
}
