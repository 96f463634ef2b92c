package dev.skein.replication.shard.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Longs;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.wire.ByteRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdLookupTest {

    private static final int WINDOW_IDS = 20_000;

    private final IdLookup lookup =
            new IdLookup(new PendingWrites(new InMemoryShardStore()), new MemoryBudget(1 << 30));

    private long first;
    private long next;
    private long nextId;

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void memoryStaysLevelWhileIdsComeAndGo(int idsPerBlock) {
        addBlocks(WINDOW_IDS / idsPerBlock, idsPerBlock);
        long full = lookup.bytes();
        for (int i = 0; i < 5 * WINDOW_IDS / idsPerBlock; i++) {
            addBlocks(1, idsPerBlock);
            expireBlocks(1);
            assertTrue(lookup.bytes() <= full * 1.15, "after " + i + " blocks");
        }
        for (long id = nextId - WINDOW_IDS; id < nextId; id++) {
            assertTrue(lookup.candidate(Longs.toByteArray(id), Long.MAX_VALUE) >= id / idsPerBlock);
        }
    }

    @Test
    void aQuietSpellFreesAllMemory() {
        addBlocks(WINDOW_IDS, 1);
        while (first < next) {
            expireBlocks(50);
        }
        assertEquals(0, lookup.bytes());
    }

    @Test
    void anExpiredBlockIsNoCandidateBeforeItsSlotsAreFreed() {
        addBlocks(2, 1);
        lookup.remove(lookup.summaryOfOldest(0));
        assertEquals(-1, lookup.candidate(Longs.toByteArray(0), 1));
        assertEquals(1, lookup.candidate(Longs.toByteArray(1), Long.MAX_VALUE));
    }

    private void addBlocks(int blocks, int ids) {
        for (long end = next + blocks; next < end; next++) {
            lookup.open(next);
            for (int i = 0; i < ids; i++) {
                lookup.add(new ByteRange(Longs.toByteArray(nextId++), 0, Long.BYTES));
            }
            lookup.close(ids, next);
        }
    }

    private void expireBlocks(int blocks) {
        for (int i = 0; i < blocks; i++) {
            lookup.remove(lookup.summaryOfOldest(first++));
        }
        lookup.reclaim();
    }
}
