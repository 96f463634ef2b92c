package dev.skein.replication.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class WeakTableTest {

    private final WeakTable<String> table = new WeakTable<>();

    @Test
    void aValueReplacesTheOneInItsSlot() {
        table.put(1, "replaced");
        table.put(2, "kept");
        table.put(1 + WeakTable.SLOTS, "new");
        assertNull(table.get(1));
        assertEquals("kept", table.get(2));
        assertEquals("new", table.get(1 + WeakTable.SLOTS));
    }

    @Test
    void noOtherTableFindsAValueEvenInTheSameSlot() {
        table.put(7, "mine");
        for (int i = 0; i < WeakTable.SLOTS; i++) {
            assertNull(new WeakTable<String>().get(7));
        }
        assertEquals("mine", table.get(7));
    }
}
