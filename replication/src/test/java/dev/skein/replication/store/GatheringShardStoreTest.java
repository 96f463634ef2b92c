package dev.skein.replication.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class GatheringShardStoreTest extends ShardStoreContract {

    private static final int BYTES_MAX = 1 << 16;

    private final AtomicLong nanos = new AtomicLong(-5);
    private final InMemoryShardStore below = new InMemoryShardStore();
    private final GatheringShardStore store = new GatheringShardStore(below, () -> BYTES_MAX, nanos::get);

    @Override
    ShardStore store() {
        return store;
    }

    @Test
    void givesNothingToTheStoreBelowUntilSomebodyLooks() {
        write("a", "1");
        write("a", "2");
        assertNull(below.get("a".getBytes()));
        assertArrayEquals("2".getBytes(), store.get("a".getBytes()));
        store.view().close();
        assertArrayEquals("2".getBytes(), below.get("a".getBytes()));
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
    void manyChangingRowsWaitForMoreOfTheOthers() {
        int changing = GatheringShardStore.WRITES_ENOUGH;
        for (int i = 0; i < changing; i++) {
            store.write(new CountingRow("head" + i));
        }
        int rows = changing * GatheringShardStore.ROWS_PER_CHANGING;
        for (int i = 0; i < rows; i++) {
            assertEquals(0, stored());
            write("row" + i, "1");
        }
        assertEquals(changing + rows, stored());
    }

    @Test
    void changingRowsCountAgainstTheLimitOfTheirOwnGatheringOnly() {
        int rowBytes = "10000".length() + new CountingRow("").size() + GatheredRows.ROW_BYTES;
        int rows = BYTES_MAX / rowBytes + 1;
        for (int i = 0; i < 2 * rows; i++) {
            assertEquals(i - i % rows, stored());
            store.write(new CountingRow(Integer.toString(10_000 + i)));
        }
        for (int i = 0; i < GatheringShardStore.WRITES_ENOUGH; i++) {
            write("row" + i, "1");
        }
        assertEquals(2 * rows + GatheringShardStore.WRITES_ENOUGH, stored());
    }

    @Test
    void valuesThatWereReplacedCountAgainstTheLimit() {
        write("a", "x".repeat(BYTES_MAX / 2));
        assertEquals(0, stored());
        write("a", "y".repeat(BYTES_MAX / 2));
        assertEquals(1, stored());
    }

    @Test
    void aChangingRowIsAskedOnlyWhenItIsStored() {
        CountingRow row = new CountingRow("a");
        for (int round = 1; round <= 3; round++) {
            for (int i = 0; i < 100; i++) {
                row.count++;
                store.write(row);
            }
            assertEquals(round - 1, row.asked);
            store.flush();
            assertEquals(round, row.asked);
            assertArrayEquals(new byte[] {(byte) row.count}, below.get("a".getBytes()));
        }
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
