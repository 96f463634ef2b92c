package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.check.DeletionsHold.Evidence;
import dev.skein.local.check.DeletionsHold.Item;
import dev.skein.local.check.DeletionsHold.Reading;
import dev.skein.local.check.DeletionsHold.Removal;
import dev.skein.local.check.DeletionsHold.Search;
import dev.skein.local.check.DeletionsHold.Stored;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeletionsHoldTest {

    private static final List<Stored> STORED = List.of(new Stored("c", 1, "one"), new Stored("c", 2, "two"));
    private static final Removal FIRST = new Removal("c", 1, 1, "notice", 10, 20);
    private static final Item ONE = new Item(1, 1, "one");
    private static final Item GAP = new Item(1, 1, "");
    private static final Item TWO = new Item(2, 2, "two");
    private static final Item NOTICE = new Item(3, 3, "notice");

    @Test
    void aDeletedMessageMayBeReadOnlyUntilTheDeletionIsAcknowledged() {
        assertEquals(List.of(), broken(15, ONE, TWO, NOTICE));
        assertEquals(List.of(), broken(25, GAP, TWO, NOTICE));
        assertEquals(List.of(Promise.DELETED_IS_GONE), broken(25, ONE, TWO, NOTICE));
    }

    @Test
    void aGapNeedsADeletionAndADeletionNeedsOneNotice() {
        List<Promise> expected = List.of(Promise.ONLY_DELETED_IS_GONE);

        assertEquals(expected, broken(5, GAP, TWO, NOTICE));
        assertEquals(expected, broken(25, new Item(1, 2, ""), NOTICE));
        assertEquals(expected, broken(25, TWO, NOTICE));
        assertEquals(expected, broken(25, GAP, TWO));
        assertEquals(expected, broken(25, GAP, TWO, NOTICE, new Item(4, 4, "notice")));
    }

    @Test
    void aSearchCountsOnlyIfItFindsOtherPayloads() {
        assertEquals("kept", erasure(Set.of("two")));
        assertEquals("BROKEN", erasure(Set.of("one", "two")));
        assertEquals("NOT CHECKED", erasure(Set.of()));
    }

    private static List<Promise> broken(long nanos, Item... items) {
        Reading reading = new Reading("reader", "c", nanos, nanos, List.of(items), true);
        return DeletionsHold.check(new Evidence(STORED, List.of(FIRST), List.of(reading), List.of())).stream()
                .filter(verdict -> verdict.violations() > 0)
                .map(Verdict::promise)
                .toList();
    }

    private static String erasure(Set<String> found) {
        return DeletionsHold.check(
                        new Evidence(STORED, List.of(FIRST), List.of(), List.of(new Search("node", 30, found))))
                .get(2)
                .word();
    }
}
