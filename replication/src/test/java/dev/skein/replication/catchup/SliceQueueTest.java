package dev.skein.replication.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.catchup.SliceQueue.Slice;
import dev.skein.replication.nodelog.IndexRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SliceQueueTest {

    private static final List<IndexRange> GAPS = List.of(new IndexRange(101, 5_000), new IndexRange(5_011, 5_011));
    private static final long BUDGET = 1 << 20;

    @Test
    void slicesAreAdjacentFromTheNewestDownAndStayWithinTheBudget() {
        List<IndexRange> slices = drain(queue(new IndexRange(1, 1_000_000)), 40, 200);

        long next = 1_000_000;
        for (IndexRange slice : slices) {
            assertEquals(next, slice.to());
            assertTrue((slice.to() - slice.from() + 1) * 200 <= BUDGET, slice::toString);
            next = slice.from() - 1;
        }
        assertEquals(39, next);
        assertTrue(slices.size() < 200, slices.size() + " slices");
    }

    @Test
    void aLongRangeThatNobodyHasTakesFewRequests() {
        assertTrue(drain(queue(new IndexRange(1, 5_000_000_000L)), 1, 0).size() < 20);
    }

    @Test
    void piecesBetweenGapsAreRequestedTogether() {
        SliceQueue queue = queue(new IndexRange(1, 100), new IndexRange(5_001, 5_010), new IndexRange(5_012, 6_000));
        queue.measured(10_000, 0);

        assertEquals(List.of(new IndexRange(40, 6_000)), drain(queue, 40, 0));
    }

    @Test
    void whatIsHereIsNotRequestedAgainUnlessItIsLittle() {
        SliceQueue queue = queue(
                new IndexRange(1, 2),
                new IndexRange(6_001, 6_100),
                new IndexRange(6_200, 6_300),
                new IndexRange(9_000, 9_001));
        queue.measured(10_000, 0);

        assertEquals(List.of(new IndexRange(9_000, 9_001), new IndexRange(6_001, 6_300)), drain(queue, 3, 0));
    }

    @Test
    void aSliceThatKeepsFailingDoesNotBlockOlderOnes() {
        SliceQueue queue = queue(new IndexRange(1, 100));
        for (int attempt = 0; attempt < SliceQueue.ATTEMPTS_MAX; attempt++) {
            Slice slice = queue.next(BUDGET, 1).orElseThrow();
            assertEquals(new IndexRange(97, 100), slice.range());
            queue.failed(slice);
        }

        assertEquals(96, queue.next(BUDGET, 1).orElseThrow().range().to());
    }

    private static SliceQueue queue(IndexRange... missing) {
        return new SliceQueue(
                List.of(missing),
                index -> GAPS.stream()
                        .filter(gap -> gap.from() <= index && index <= gap.to())
                        .findFirst());
    }

    private static List<IndexRange> drain(SliceQueue queue, long oldest, int entryBytes) {
        List<IndexRange> slices = new ArrayList<>();
        for (Optional<Slice> next = queue.next(BUDGET, oldest); next.isPresent(); next = queue.next(BUDGET, oldest)) {
            IndexRange range = next.get().range();
            long indexes = range.to() - range.from() + 1;
            queue.measured(indexes, indexes * entryBytes);
            slices.add(range);
        }
        return slices;
    }
}
