package dev.skein.replication.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class GatheringShardStoreTest extends ShardStoreContract {

    private static final int BYTES_MAX = 1 << 16;

    private final AtomicLong nanos = new AtomicLong(-5);
    private final InMemoryShardStore below = new InMemoryShardStore();
    private final GatheringShardStore store =
            new GatheringShardStore(below, () -> BYTES_MAX, nanos::get, new MemoryBudget(BYTES_MAX));

    @Override
    ShardStore store() {
        return store;
    }

    @Test
    void readsNeverWrite() {
        write("a", "1");
        try (StoreView view = store.view();
                Cursor rows = store.ascending("a".getBytes(), "b".getBytes())) {
            assertArrayEquals("1".getBytes(), view.get("a".getBytes()));
            assertTrue(rows.next());
        }
        assertEquals(0, stored());
    }

    @Test
    void aGatheredRemovalHidesTheStoredRow() {
        write("a", "1");
        store.flush();
        store.write(change -> change.accept("a".getBytes(), null));
        assertNull(store.get("a".getBytes()));
        assertArrayEquals("1".getBytes(), below.get("a".getBytes()));
        store.flush();
        assertNull(below.get("a".getBytes()));
    }

    @Test
    void gathersALimitedNumberOfBytes() {
        int rows = BYTES_MAX / (4 + 1_000 + GatheredRows.ROW_BYTES) + 1;
        for (int i = 0; i < rows; i++) {
            assertEquals(0, stored());
            byte[] key = ByteBuffer.allocate(4).putInt(i).array();
            store.write(change -> change.accept(key, new byte[1_000]));
        }
        assertEquals(rows, stored());
        store.write(change -> change.accept(new byte[1], new byte[BYTES_MAX]));
        assertEquals(rows + 1, stored());
    }

    @Test
    void givesRowsOnAfterSomeWrites() {
        for (int i = 0; i < 2 * GatheringShardStore.WRITES_ENOUGH + 1; i++) {
            assertEquals(i - i % GatheringShardStore.WRITES_ENOUGH, stored());
            write("row" + i, "1");
        }
    }

    @Test
    void journaledHeadsAreASmallPartOfWhatIsStored() {
        byte[] head = {ShardStore.HEADS};
        store.journalHeads();
        store.write(change -> change.accept(head, new byte[1_000]));
        store.flush();
        int before = stored();
        for (int i = 0; i < 2 * GatheringShardStore.WRITES_ENOUGH; i++) {
            store.write(change -> change.accept(head, new byte[1_000]));
        }
        assertEquals(before, stored());

        write("a", "x".repeat(GatheringShardStore.BYTES_PER_HEAD_BYTE * 1_500));
        assertTrue(stored() > before);
    }

    @Test
    void valuesThatWereReplacedCountAgainstTheLimit() {
        write("a", "x".repeat(BYTES_MAX / 2));
        assertEquals(0, stored());
        write("a", "y".repeat(BYTES_MAX / 2));
        assertEquals(1, stored());
    }

    @Test
    void givesRowsOnAfterAWhile() {
        write("a", "1");
        nanos.addAndGet(GatheringShardStore.AGE_NANOS_MAX);
        write("b", "1");
        assertEquals(0, stored());
        nanos.incrementAndGet();
        write("c", "1");
        assertEquals(3, stored());
        write("d", "1");
        assertEquals(3, stored());
    }

    @Test
    void aQuietShardStoresItsRowsWithoutAnotherWrite() {
        write("a", "1");
        nanos.addAndGet(GatheringShardStore.AGE_NANOS_MAX);
        store.shrink();
        assertEquals(0, stored());
        nanos.incrementAndGet();
        store.shrink();
        assertEquals(1, stored());
    }

    private int stored() {
        int count = 0;
        try (Cursor rows = below.ascending(new byte[0], new byte[] {(byte) 0xFF})) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }

    private void write(String key, String value) {
        store.write(change -> change.accept(key.getBytes(), value.getBytes()));
    }
}
