package dev.skein.replication.shard.index;

import java.util.Arrays;

/** Writes sorted postings into a segment, as lists by channel. */
final class Sealer {

    private static final int LIST_POSTINGS_MAX = 32;

    private final SortedPostings postings;
    private final SegmentWriter segment;
    private final PostingCursor[] list = new PostingCursor[LIST_POSTINGS_MAX];

    Sealer(SortedPostings postings, SegmentWriter segment) {
        this.postings = postings;
        this.segment = segment;
        Arrays.setAll(list, _ -> new PostingCursor());
    }

    void write() {
        for (int from = 0; from < postings.size(); ) {
            int to = postings.endOfHash(from);
            if (postings.endOfChannel(from, to) == to) {
                writeChannel(from, to);
            } else {
                writeColliding(from, to);
            }
            from = to;
        }
    }

    private void writeColliding(int from, int to) {
        postings.sortByName(from, to);
        for (int first = from; first < to; ) {
            int end = postings.endOfChannel(first, to);
            writeChannel(first, end);
            first = end;
        }
    }

    /** A list ends when it is full, and where the serials jump. */
    private void writeChannel(int from, int to) {
        for (int first = from; first < to; ) {
            postings.read(first, list[0]);
            int count = 1;
            while (count < Math.min(list.length, to - first)
                    && postings.read(first + count, list[count]).firstSerial() == list[count - 1].lastSerial() + 1) {
                count++;
            }
            segment.add(list, count);
            first += count;
        }
    }
}
