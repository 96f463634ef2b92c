package dev.skein.replication.shard.dedup;

import com.google.common.primitives.Longs;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.store.HashSlots;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.wire.ByteRange;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Tells which blocks of {@link IdBlocks} may have a message id. In memory an id takes one slot with its hash, so a new id
 * costs no access to the store. When memory is used up, the ids of further blocks get a row each. Replicas may differ in
 * that, and it changes no result. Owned by the apply thread.
 */
final class IdLookup {

    /** On average, with the free slots. */
    private static final int ID_BYTES = 16;

    /** A slot has a block's number modulo this, plus 1. No window holds so many blocks. */
    private static final long NUMBERS = 0xFFFF_FFFFL;

    private final PendingWrites writes;
    private final MemoryBudget.Share memory;
    private final HashSlots slots = new HashSlots();
    private final long seed = ThreadLocalRandom.current().nextLong();
    private long spilledBlocks;
    private long newest;
    private boolean spilling;

    IdLookup(PendingWrites writes, MemoryBudget budget) {
        this.writes = writes;
        this.memory = budget.newShare();
    }

    /** The ids that are added next belong to this block. */
    void open(long block) {
        long bytes = (long) slots.size() * ID_BYTES;
        memory.use(bytes);
        newest = block;
        spilling = bytes >= memory.bytesMax();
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

    /** Takes a stored block at a start. Returns whether that has caused writes. */
    boolean load(long block, List<ByteRange> keys) {
        if (writes.get(marker(block)) != null) {
            spilledBlocks++;
            return false;
        }
        open(block);
        // The row of an id that was used again belongs to the later block.
        keys.stream()
                .filter(key -> !spilling || spilledBlock(copy(key)) < block)
                .forEach(this::add);
        return spilling;
    }

    void remove(long block, List<ByteRange> keys) {
        if (spilledBlocks > 0 && writes.get(marker(block)) != null) {
            spilledBlocks--;
            writes.remove(marker(block));
            keys.stream()
                    .map(IdLookup::copy)
                    .filter(key -> spilledBlock(key) == block)
                    .forEach(writes::remove);
        } else {
            int[] hashes = keys.stream().mapToInt(this::hash).toArray();
            slots.prefetch(hashes);
            for (int hash : hashes) {
                slots.remove(hash, slotNumber(block));
            }
            memory.use((long) slots.size() * ID_BYTES);
        }
    }

    /** The highest block below a number that may have an id; -1 if none may. */
    long candidate(byte[] key, long below) {
        long spilled = spilledBlocks == 0 ? -1 : spilledBlock(key);
        long best = spilled < below ? spilled : -1;
        int hash = HashSlots.hash(seed, key, 0, key.length);
        for (int slot = slots.first(hash); slot != HashSlots.ABSENT; slot = slots.next(hash, slot)) {
            long block = newest - Math.floorMod(newest + 1 - Integer.toUnsignedLong(slots.number(slot)), NUMBERS);
            best = block < below ? Math.max(best, block) : best;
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
