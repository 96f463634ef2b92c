package dev.skein.replication.nodelog.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.nodelog.IndexRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Ranges against a plain set of indexes. */
class IndexRangesPropertiesTest {

    private static final int MOST = 60;

    @Property
    void holdWhatASetWouldHold(@ForAll @Size(max = 40) List<@IntRange(max = MOST) Integer> bounds) {
        IndexRanges ranges = new IndexRanges();
        TreeSet<Long> expected = new TreeSet<>();
        ranges.addLast(1, MOST / 2);
        ranges.addLast(MOST / 2 + 3, MOST);
        for (long index = 1; index <= MOST; index++) {
            if (index <= MOST / 2 || index >= MOST / 2 + 3) {
                expected.add(index);
            }
        }
        for (int i = 0; i + 1 < bounds.size(); i += 2) {
            long from = Math.min(bounds.get(i), bounds.get(i + 1));
            long to = Math.max(bounds.get(i), bounds.get(i + 1));
            ranges.remove(from, to);
            expected.subSet(from, true, to, true).clear();
            assertEquals(List.copyOf(expected), indexes(ranges));
            assertEquals(
                    !expected.subSet(from, true, MOST / 2L + from, true).isEmpty(),
                    ranges.touches(from, MOST / 2L + from));
            assertTrue(ranges.areWithin(1, MOST));
        }
    }

    private static List<Long> indexes(IndexRanges ranges) {
        List<Long> indexes = new ArrayList<>();
        for (IndexRange range : ranges.list()) {
            for (long index = range.from(); index <= range.to(); index++) {
                indexes.add(index);
            }
        }
        return indexes;
    }
}
