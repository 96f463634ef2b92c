package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Sorts the postings of consecutive entries into a segment. It sorts numbers, and keeps no object per posting. */
final class Sealer {

    private static final int LIST_POSTINGS_MAX = 32;
    private static final int PREFETCHED = 64;

    private final List<PostingRow> rows = new ArrayList<>();
    private final RowWriter buffer = new RowWriter();

    /** By the ordinal of a posting: its row, and its offset there. */
    private long[] places = {};

    /** The hash of each posting, and its ordinal. */
    private long[] order = {};

    private int count;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    void add(PostingRow row) {
        if (count + row.count() > order.length) {
            order = Arrays.copyOf(order, 2 * (count + row.count()));
            places = Arrays.copyOf(places, order.length);
        }
        row.forEachChannel((channel, offset) -> {
            places[count] = (long) rows.size() << Integer.SIZE | offset;
            order[count] = (long) PostingList.hash(channel) << Integer.SIZE | count;
            count++;
        });
        rows.add(row);
    }

    int postings() {
        return count;
    }

    void writeTo(SegmentWriter segment) {
        sortByHash();
        List<PostingRow.Linked> sameHash = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (i % PREFETCHED == 0) {
                prefetch(i, Math.min(count, i + PREFETCHED));
            }
            long place = places[(int) order[i]];
            sameHash.add(rows.get((int) (place >>> Integer.SIZE)).at((int) place));
            if (i + 1 == count || hash(i + 1) != hash(i)) {
                write(hash(i), sameHash, segment);
                sameHash.clear();
            }
        }
    }

    /** A stable radix sort, a byte at a time. */
    private void sortByHash() {
        long[] sorted = new long[count];
        for (int shift = Integer.SIZE; shift < Long.SIZE; shift += Byte.SIZE) {
            int[] starts = new int[257];
            for (int i = 0; i < count; i++) {
                starts[(int) (order[i] >>> shift & 0xFF) + 1]++;
            }
            for (int i = 1; i < starts.length; i++) {
                starts[i] += starts[i - 1];
            }
            for (int i = 0; i < count; i++) {
                sorted[starts[(int) (order[i] >>> shift & 0xFF)]++] = order[i];
            }
            long[] free = order;
            order = sorted;
            sorted = free;
        }
    }

    /** The reads are independent, so their cache misses overlap. */
    private void prefetch(int from, int to) {
        int sum = 0;
        for (int i = from; i < to; i++) {
            long place = places[(int) order[i]];
            sum += rows.get((int) (place >>> Integer.SIZE)).touch((int) place);
        }
        fetched = sum;
    }

    private int hash(int sorted) {
        return (int) (order[sorted] >>> Integer.SIZE);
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
