package dev.skein.replication.shard.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The postings of consecutive entries, ordered by the hash of their channel and then as in the log. It sorts numbers,
 * and keeps no object per posting. Used by one thread.
 */
public final class SortedPostings {

    private static final int PREFETCHED = 64;

    private final List<PostingRow> rows = new ArrayList<>();

    /** By the ordinal of a posting: its row, and its offset there. */
    private long[] places = {};

    /** The hash of each posting, and its ordinal. */
    private long[] order = {};

    private int count;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    public void add(PostingRow row) {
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

    /** A stable radix sort, a byte at a time. Call it after the last {@link #add}. */
    public void sort() {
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

    int hash(int sorted) {
        return (int) (order[sorted] >>> Integer.SIZE);
    }

    public int size() {
        return count;
    }

    /** Fastest for ascending positions. */
    public PostingRow.Linked get(int position) {
        if (position % PREFETCHED == 0) {
            prefetch(position, Math.min(count, position + PREFETCHED));
        }
        long place = places[(int) order[position]];
        return rows.get((int) (place >>> Integer.SIZE)).at((int) place);
    }
}
