package dev.skein.replication.catchup;

import dev.skein.replication.nodelog.IndexRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * One pass over what a replica is missing, cut into slices from the newest entry down. Entry sizes are unknown before
 * they arrive, so each slice is sized from the bytes per index of the one before. Guarded by its owner.
 */
final class SliceQueue {

    /** Receiving so many entries again costs less than another request. */
    private static final long NEAR = 256;

    /** The first slice stays small even if every entry has the largest size. */
    private static final long INDEXES_FIRST = 4;

    private static final long INDEXES_MAX = 1L << 40;
    private static final int GROWTH_MAX = 4;

    /** A slice that failed this often waits for the next pass, so that it does not block older entries. */
    static final int ATTEMPTS_MAX = 3;

    /** Indexes to request, and how often that has failed in this pass. */
    record Slice(IndexRange range, int failures) {}

    /** The next one is last. */
    private final Deque<Slice> waiting = new ArrayDeque<>();

    private long indexesMax = INDEXES_FIRST;
    private long indexesPlanned = INDEXES_FIRST;
    private double bytesPerIndex;

    /**
     * A pass.
     *
     * @param missing ascending
     * @param gapAt the log's gaps, which may cut what is missing into thousands of pieces; those are joined again
     */
    SliceQueue(List<IndexRange> missing, LongFunction<Optional<IndexRange>> gapAt) {
        joined(missing, gapAt).forEach(range -> waiting.addLast(new Slice(range, 0)));
    }

    private static List<IndexRange> joined(List<IndexRange> missing, LongFunction<Optional<IndexRange>> gapAt) {
        List<IndexRange> joined = new ArrayList<>();
        for (IndexRange range : missing) {
            int last = joined.size() - 1;
            if (last >= 0 && isNear(joined.get(last), range, gapAt)) {
                joined.set(last, new IndexRange(joined.get(last).from(), range.to()));
            } else {
                joined.add(range);
            }
        }
        return joined;
    }

    private static boolean isNear(IndexRange below, IndexRange above, LongFunction<Optional<IndexRange>> gapAt) {
        return above.from() - below.to() <= NEAR
                || gapAt.apply(below.to() + 1)
                        .filter(gap -> gap.to() == above.from() - 1)
                        .isPresent();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** The newest slice of about so many bytes. Indexes below {@code oldest} are no longer wanted. */
    Optional<Slice> next(long bytes, long oldest) {
        Slice top = waiting.pollLast();
        while (top != null && top.range().to() < oldest) {
            top = waiting.pollLast();
        }
        if (top == null) {
            return Optional.empty();
        }
        indexesPlanned = (long) Math.max(
                1, Math.min((double) indexesMax, (double) bytes / Math.max(bytesPerIndex, Double.MIN_NORMAL)));
        long bottom = Math.max(top.range().from(), oldest);
        long from = Math.max(bottom, top.range().to() - indexesPlanned + 1);
        if (from > bottom) {
            waiting.addLast(new Slice(new IndexRange(bottom, from - 1), 0));
        }
        return Optional.of(new Slice(new IndexRange(from, top.range().to()), top.failures()));
    }

    /** So many indexes held so many bytes. */
    void measured(long indexes, long bytes) {
        bytesPerIndex = (double) bytes / indexes;
        indexesMax = Math.min(INDEXES_MAX, GROWTH_MAX * Math.max(indexes, Math.min(indexesPlanned, indexesMax / 2)));
    }

    /** Puts back the part of a slice that was too large. */
    void putBack(IndexRange rest) {
        waiting.addLast(new Slice(rest, 0));
    }

    /** No node responded. */
    void failed(Slice slice) {
        if (slice.failures() + 1 < ATTEMPTS_MAX) {
            waiting.addLast(new Slice(slice.range(), slice.failures() + 1));
        }
    }
}
