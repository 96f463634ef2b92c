package dev.skein.replication.shard.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdBlocksTest {

    private final InMemoryShardStore store = new InMemoryShardStore();
    private final PendingWrites writes = new PendingWrites(store);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void findsTheLastUseOfAnIdWhateverMemoryEachStartHas(long seed) {
        Random random = new Random(seed);
        IdBlocks blocks = open(1 << 20);
        Map<Integer, Long> times = new HashMap<>();
        for (long now = 1; now < 600; now++) {
            for (int i = random.nextInt(50) == 0 ? 600 : random.nextInt(4); i > 0; i--) {
                int id = random.nextInt(200);
                IdBlocks.Original found = blocks.find(key(id));
                assertEquals(times.get(id), found == null ? null : found.timeMillis());
                add(blocks, id, now);
                times.put(id, now);
            }
            long horizon = now - 40;
            endEntry(blocks, horizon);
            times.values().removeIf(time -> time <= horizon);
            blocks = random.nextInt(15) == 0 ? open(random.nextInt(3) * 400L) : blocks;
        }
        endEntry(blocks, Long.MAX_VALUE);
        assertEquals(1, rows());
    }

    @Test
    void manyIdsShareARowAndEqualHashesAreToldApart() {
        IdBlocks blocks = open(1 << 30);
        for (int id = 0; id < 200_000; id++) {
            assertNull(blocks.find(key(id)));
            add(blocks, id, 1);
        }
        endEntry(blocks, 0);
        assertTrue(rows() < 1_000);
        assertEquals(7, blocks.find(key(7)).serial());
    }

    @Test
    void idsInMemoryExpireWithoutReadingTheirBlocks() {
        IdBlocks blocks = open(1 << 20);
        for (int id = 1; id <= 3; id++) {
            add(blocks, id, 10L * id);
            endEntry(blocks, 0);
        }
        // A read of any block would now fail.
        store.clear();
        endEntry(blocks, 20);
        assertEquals(30, blocks.oldestMillis());
        assertNull(blocks.find(key(1)));
    }

    @Test
    void aBlockOfRestoredIdsExpiresWithItsNewestOne() {
        IdBlocks blocks = open(1 << 20);
        add(blocks, 1, 50);
        add(blocks, 2, 20);
        endEntry(blocks, 0);
        add(blocks, 3, 30);
        add(blocks, 4, 10);
        endEntry(blocks, 49);
        assertEquals(1, blocks.find(key(1)).serial());
        assertEquals(50, open(1 << 20).oldestMillis());
        endEntry(blocks, 50);
        assertEquals(Long.MAX_VALUE, blocks.oldestMillis());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_000, 1 << 20})
    void aBudgetRemovesTheSameBlocksWhateverMemoryAReplicaHas(long memory) {
        IdBlocks blocks = open(memory);
        for (int id = 0; id < 400; id++) {
            add(blocks, id, 1 + id / 2);
            if (id % 2 == 1) {
                endEntry(blocks, 0);
            }
        }
        blocks.sweep(301, time -> true);
        assertEquals(151, IdBlocks.firstNumber(writes));
        assertNull(blocks.find(key(301)));
        assertEquals(302, blocks.find(key(302)).serial());
    }

    private IdBlocks open(long memory) {
        return new IdBlocks(store, writes, new MemoryBudget(memory));
    }

    private static void add(IdBlocks blocks, int id, long now) {
        blocks.add(new IdBlocks.Original(new ByteRange(key(id), 0, key(id).length), id, id, now));
    }

    private void endEntry(IdBlocks blocks, long horizon) {
        blocks.closeBlock();
        blocks.sweep(Long.MAX_VALUE, time -> time <= horizon);
        store.write(writes);
        writes.clear();
    }

    private int rows() {
        int count = 0;
        try (Cursor all = store.ascending(new byte[0], new byte[] {-1})) {
            while (all.next()) {
                count++;
            }
        }
        return count;
    }

    private static byte[] key(int id) {
        return Keys.spilledId(ChannelKey.of("chat:room"), ByteString.copyFromUtf8("id" + id));
    }
}
