package dev.skein.replication.shard.dedup;

import com.google.common.primitives.Longs;
import dev.skein.replication.shard.dedup.BlockSummaries.Summary;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.HashSlots;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.wire.ByteRange;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Tells which blocks of {@link IdBlocks} may have a message id. In memory an id takes one slot with its hash, so a new id
 * costs no access to the store. When memory is used up, the ids of further blocks get a row each. Replicas may differ in
 * that, and it changes no result. Owned by the apply thread.
 *
 * <p>A block in memory expires by its summary. Lookups ignore its slots, and a pass over the table frees them later.
 */
final class IdLookup {

    /** On average, with the free slots. */
    private static final int ID_BYTES = 16;

    /** A slot has a block's number modulo this, plus 1. No window holds so many blocks. */
    private static final long NUMBERS = 0xFFFF_FFFFL;

    /** Passes over the table while all its ids expire. About one slot in so many waits to be freed. */
    private static final int PASSES = 8;

    private final PendingWrites writes;
    private final MemoryBudget.Share memory;
    private final HashSlots slots = new HashSlots();
    private final BlockSummaries summaries = new BlockSummaries();
    private final long seed = ThreadLocalRandom.current().nextLong();
    private long spilledBlocks;
    private long newest;
    private boolean spilling;

    // Of the blocks in memory.
    private long expiredBelow;
    private long liveIds;
    private long newlyExpiredIds;

    IdLookup(PendingWrites writes, MemoryBudget budget) {
        this.writes = writes;
        this.memory = budget.newShare();
    }

    /** The ids that are added next belong to this block. */
    void open(long block) {
        memory.use(bytes());
        newest = block;
        spilling = bytes() >= memory.bytesMax();
        if (spilling) {
            spilledBlocks++;
            writes.put(marker(block), new byte[0]);
        }
    }

    void add(ByteRange key) {
        if (spilling) {
            writes.put(copy(key), Longs.toByteArray(newest));
        } else {
            slots.add(hash(key), slotNumber(newest));
        }
    }

    /** All ids of the open block were added. */
    void close(int ids, long newestMillis) {
        if (!spilling) {
            summaries.add(new Summary(newest, newestMillis, ids));
            liveIds += ids;
        }
    }

    /** Takes a stored block at a start. Returns whether that has caused writes. */
    boolean load(long block, List<ByteRange> keys, long newestMillis) {
        if (writes.get(marker(block)) != null) {
            spilledBlocks++;
            return false;
        }
        open(block);
        // The row of an id that was used again belongs to the later block.
        keys.stream()
                .filter(key -> !spilling || spilledBlock(copy(key)) < block)
                .forEach(this::add);
        close(keys.size(), newestMillis);
        return spilling;
    }

    /** The summary of the oldest of all blocks; null if that block has spilled. */
    @Nullable
    Summary summaryOfOldest(long block) {
        Summary oldest = summaries.peek();
        return oldest != null && oldest.block() == block ? oldest : null;
    }

    /** Forgets the oldest block, which is in memory. */
    void remove(Summary oldest) {
        summaries.remove();
        expiredBelow = oldest.block() + 1;
        liveIds -= oldest.ids();
        newlyExpiredIds += oldest.ids();
    }

    void removeSpilled(long block, List<ByteRange> keys) {
        spilledBlocks--;
        writes.remove(marker(block));
        keys.stream()
                .map(IdLookup::copy)
                .filter(key -> spilledBlock(key) == block)
                .forEach(writes::remove);
    }

    /** Frees slots, with work in proportion to the ids that have expired since the last call. */
    void reclaim() {
        slots.removeIf(
                number -> blockOf(number) < expiredBelow, (double) PASSES * newlyExpiredIds / Math.max(1, liveIds));
        newlyExpiredIds = 0;
        memory.use(bytes());
    }

    /** What counts against the memory budget. */
    long bytes() {
        return (long) slots.size() * ID_BYTES + summaries.bytes();
    }

    /** The highest block below a number that may have an id; -1 if none may. */
    long candidate(byte[] key, long below) {
        long spilled = spilledBlocks == 0 ? -1 : spilledBlock(key);
        long best = spilled < below ? spilled : -1;
        int hash = HashSlots.hash(seed, key, 0, key.length);
        for (int slot = slots.first(hash); slot != HashSlots.ABSENT; slot = slots.next(hash, slot)) {
            long block = blockOf(slots.number(slot));
            best = expiredBelow <= block && block < below ? Math.max(best, block) : best;
        }
        return best;
    }

    private long spilledBlock(byte[] key) {
        byte[] row = writes.get(key);
        return row == null ? -1 : Longs.fromByteArray(row);
    }

    private int hash(ByteRange key) {
        return HashSlots.hash(seed, key.array(), key.from(), key.to());
    }

    private long blockOf(int slotNumber) {
        return newest - Math.floorMod(newest + 1 - Integer.toUnsignedLong(slotNumber), NUMBERS);
    }

    private static int slotNumber(long block) {
        return (int) (block % NUMBERS + 1);
    }

    private static byte[] marker(long block) {
        return Keys.numbered(Keys.SPILLED_BLOCKS, block);
    }

    private static byte[] copy(ByteRange key) {
        return Arrays.copyOfRange(key.array(), key.from(), key.to());
    }
}
