package dev.skein.replication.shard.index;

import com.google.common.primitives.Longs;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.wire.ByteRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The postings of consecutive entries, ordered by the hash of their channel and then as in the log. It sorts numbers,
 * and keeps no object per posting. Used by one thread.
 */
public final class SortedPostings {

    private static final int PREFETCHED = 64;

    private static final int DIGIT_BITS = 11;
    private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;

    private final PostingRow[] rows;
    private final byte[][] rowBytes;
    private final RowReader reader = new RowReader(new byte[0]);

    /** By position: the hash of the posting's channel. */
    private final int[] hashes;

    /** By position: the posting's row, and its offset there. */
    private final long[] places;

    private int size;
    private int prefetchedTo;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    /** Sorts the postings of rows that are in log order. */
    public SortedPostings(List<PostingRow> entries) {
        rows = entries.toArray(PostingRow[]::new);
        rowBytes = entries.stream().map(PostingRow::bytes).toArray(byte[][]::new);
        hashes = new int[entries.stream().mapToInt(PostingRow::count).sum()];
        places = new long[hashes.length];
        int[] otherHashes = new int[hashes.length];
        long[] otherPlaces = new long[hashes.length];
        for (int i = 0; i < rows.length; i++) {
            long row = (long) i << Integer.SIZE;
            rows[i].forEachHash((hash, offset) -> {
                otherHashes[size] = hash;
                otherPlaces[size++] = row | offset;
            });
        }
        sortByDigit(0, otherHashes, otherPlaces, hashes, places);
        sortByDigit(DIGIT_BITS, hashes, places, otherHashes, otherPlaces);
        sortByDigit(2 * DIGIT_BITS, otherHashes, otherPlaces, hashes, places);
    }

    /** One pass of a stable radix sort. */
    private static void sortByDigit(int shift, int[] hashes, long[] places, int[] toHashes, long[] toPlaces) {
        int[] starts = new int[DIGIT_MASK + 2];
        for (int hash : hashes) {
            starts[(hash >>> shift & DIGIT_MASK) + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        for (int i = 0; i < hashes.length; i++) {
            int to = starts[hashes[i] >>> shift & DIGIT_MASK]++;
            toHashes[to] = hashes[i];
            toPlaces[to] = places[i];
        }
    }

    public int size() {
        return size;
    }

    /** Moves a cursor to a posting. All reads are fastest at ascending positions. */
    public PostingCursor read(int position, PostingCursor cursor) {
        long place = place(position);
        return cursor.moveTo(rows[row(place)], (int) place);
    }

    public ByteRange channel(int position) {
        return readerAt(place(position)).range();
    }

    /** The first position after this one that has another channel, or else the limit. */
    public int endOfChannel(int position, int limit) {
        int end = position + 1;
        if (end < limit && hashes[end] == hashes[position]) {
            ByteRange name = channel(position);
            while (end < limit && hashes[end] == hashes[position] && hasChannel(place(end), name)) {
                end++;
            }
        }
        return end;
    }

    /** The first position after this one that has another hash. */
    int endOfHash(int position) {
        int end = position + 1;
        while (end < size && hashes[end] == hashes[position]) {
            end++;
        }
        return end;
    }

    /** Separates the channels that share a hash. The sort is stable, so the postings of each stay in log order. */
    void sortByName(int from, int to) {
        Longs.asList(places)
                .subList(from, to)
                .sort(Comparator.comparing(place -> readerAt(place).range(), PostingList::compareNames));
    }

    private boolean hasChannel(long place, ByteRange name) {
        int from = readerAt(place).skipRange();
        return Arrays.equals(rowBytes[row(place)], from, reader.position(), name.array(), name.from(), name.to());
    }

    private RowReader readerAt(long place) {
        byte[] row = rowBytes[row(place)];
        return reader.moveTo(row, (int) place, row.length);
    }

    private long place(int position) {
        if (position >= prefetchedTo) {
            prefetch(position);
        }
        return places[position];
    }

    /** Reads a byte from each end of the next postings. The reads are independent, so their cache misses overlap. */
    private void prefetch(int from) {
        prefetchedTo = Math.min(size, from + PREFETCHED);
        int sum = 0;
        for (int i = from; i < prefetchedTo; i++) {
            byte[] row = rowBytes[row(places[i])];
            int offset = (int) places[i];
            sum += row[offset] + row[Math.min(row.length - 1, offset + PostingRow.POSTING_BYTES)];
        }
        fetched = sum;
    }

    private static int row(long place) {
        return (int) (place >>> Integer.SIZE);
    }
}
