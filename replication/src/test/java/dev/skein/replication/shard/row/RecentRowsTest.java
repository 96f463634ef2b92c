package dev.skein.replication.shard.row;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentRowsTest {

    private int keepMax = 3;
    private final RecentRows<String, Row> rows = new RecentRows<>(() -> keepMax, this::load);
    private final List<String> loaded = new ArrayList<>();
    private final List<String> written = new ArrayList<>();

    private static final class Row extends RecentRow<String> {
        private final String key;

        Row(String key) {
            this.key = key;
        }

        @Override
        public boolean isOf(String other) {
            return key.equals(other);
        }
    }

    @Test
    void whatWasChangedIsWrittenOnce() {
        rows.changed(rows.get("a"));
        List.of("b", "c", "d", "e").forEach(rows::get);
        rows.changed(rows.get("a"));
        assertEquals(List.of("a", "b", "c", "d", "e"), loaded);
        settle();
        settle();
        assertEquals(List.of("a"), written);
    }

    @Test
    void afterABatchThoseStayThatWereUsedLately() {
        List.of("a", "b", "c").forEach(rows::get);
        settle();
        rows.get("d");
        settle();
        loaded.clear();
        rows.get("d");
        assertEquals(List.of(), loaded);
        List.of("a", "b", "c").forEach(rows::get);
        assertEquals(1, loaded.size());
    }

    @Test
    void withinABatchOnlyWhatWasNotChangedMayLeave() {
        keepMax = 0;
        List<String> changed = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        List<String> others = List.of("i", "j", "k", "l", "m", "n", "o", "p");
        changed.forEach(key -> rows.changed(rows.get(key)));
        others.forEach(rows::get);
        rows.trim();
        loaded.clear();
        changed.forEach(rows::get);
        others.forEach(rows::get);
        assertEquals(others, loaded);
        settle();
        assertEquals(changed, written);
    }

    @Test
    void whatWasRemovedIsNotWritten() {
        rows.changed(rows.get("a"));
        rows.remove("a");
        settle();
        assertEquals(List.of(), written);
        rows.get("a");
        assertEquals(List.of("a", "a"), loaded);
    }

    /** Rows come, go and stay in an order that no rule has chosen; the one of a key is always the same until it has left. */
    @Test
    void findsEachRowWhateverCameAndWent() {
        Random random = new Random(5);
        Map<String, Row> present = new HashMap<>();
        keepMax = Integer.MAX_VALUE;
        for (int i = 0; i < 100_000; i++) {
            String key = "c" + random.nextInt(500);
            if (random.nextInt(3) == 0) {
                rows.remove(key);
                present.remove(key);
            } else {
                Row row = rows.get(key);
                assertEquals(key, row.key);
                Row before = present.put(key, row);
                assertTrue(before == null || before == row, key);
            }
        }
        loaded.clear();
        present.forEach((key, row) -> assertSame(row, rows.get(key)));
        assertEquals(List.of(), loaded);
    }

    @Test
    void rowsAreToldApartThoughTheirHashesAreEqual() {
        Row first = rows.get("Aa");
        assertEquals("BB", rows.get("BB").key);
        assertSame(first, rows.get("Aa"));
        assertEquals(List.of("Aa", "BB"), loaded);
    }

    private Row load(String key) {
        loaded.add(key);
        return new Row(key);
    }

    private void settle() {
        rows.settle(row -> written.add(row.key));
    }
}
