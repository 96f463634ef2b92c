package dev.skein.replication.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/**
 * A multimap from a hash to numbers that are not 0, in one array: open addressing with linear probing. The owner
 * compares the keys, and seeds the hash. Guarded by its owner.
 */
public final class HashSlots {

    public static final int ABSENT = -1;

    private static final int SLOTS_MIN = 16;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /** The hash in the upper half and the number in the lower one; 0 when free. At most three quarters full. */
    private long[] slots = new long[SLOTS_MIN];

    private int size;

    /** Where {@link #removeIf} continues. */
    private int hand;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private long fetched;

    /** Hashes a part of an array. Clients choose keys, and without the seed cannot tell which of them collide. */
    public static int hash(long seed, byte[] bytes, int from, int to) {
        long hash = seed;
        int at = from;
        for (; at + Integer.BYTES <= to; at += Integer.BYTES) {
            hash = mix(hash, (int) INTS.get(bytes, at));
        }
        for (; at < to; at++) {
            hash = mix(hash, bytes[at]);
        }
        return (int) mix(hash, to - from);
    }

    private static long mix(long hash, int more) {
        return Long.rotateLeft((hash ^ more) * 0x9E3779B97F4A7C15L, Integer.SIZE);
    }

    /** The first slot with a hash, or {@link #ABSENT}. Slots are valid until the next addition or removal. */
    public int first(int hash) {
        return next(hash, hash - 1);
    }

    /** The next slot with a hash, or {@link #ABSENT}. */
    public int next(int hash, int after) {
        for (int slot = wrap(after + 1); slots[slot] != 0; slot = wrap(slot + 1)) {
            if (hashOf(slots[slot]) == hash) {
                return slot;
            }
        }
        return ABSENT;
    }

    /** Brings the slots of some hashes into the processor's cache. The reads are independent, so they overlap. */
    public void prefetch(int[] hashes) {
        long sum = 0;
        for (int hash : hashes) {
            sum += slots[wrap(hash)];
        }
        fetched = sum;
    }

    public int number(int slot) {
        return (int) slots[slot];
    }

    /** The number in the first used slot from any position on. The table must not be empty. */
    int anyNumber(int position) {
        int slot = wrap(position);
        while (slots[slot] == 0) {
            slot = wrap(slot + 1);
        }
        return number(slot);
    }

    public void add(int hash, int number) {
        if (++size > slots.length / 4 * 3) {
            resize(2 * slots.length);
        }
        place((long) hash << Integer.SIZE | Integer.toUnsignedLong(number));
    }

    /** Removes one such pair, if there is any. */
    public void remove(int hash, int number) {
        int free = first(hash);
        while (free != ABSENT && number(free) != number) {
            free = next(hash, free);
        }
        if (free != ABSENT) {
            removeAt(free);
            shrink();
        }
    }

    /**
     * Removes the pairs whose number passes a test from the next part of the table.
     *
     * @param share of the table; 1 or more for all of it
     */
    public void removeIf(IntPredicate removed, double share) {
        int slot = wrap(hand);
        for (int left = (int) Math.ceil(Math.min(1, share) * slots.length); left > 0; ) {
            if (slots[slot] != 0 && removed.test(number(slot))) {
                // Another pair may move into this slot.
                removeAt(slot);
            } else {
                slot = wrap(slot + 1);
                left--;
            }
        }
        hand = slot;
        shrink();
    }

    private void removeAt(int removed) {
        int free = removed;
        for (int slot = wrap(free + 1); slots[slot] != 0; slot = wrap(slot + 1)) {
            if (wrap(slot - hashOf(slots[slot])) >= wrap(slot - free)) {
                slots[free] = slots[slot];
                free = slot;
            }
        }
        slots[free] = 0;
        size--;
    }

    private void shrink() {
        int length = slots.length;
        while (size < length / 8 && length > SLOTS_MIN) {
            length /= 2;
        }
        if (length < slots.length) {
            resize(length);
        }
    }

    public int size() {
        return size;
    }

    public long bytes() {
        return (long) slots.length * Long.BYTES;
    }

    private void resize(int length) {
        long[] before = slots;
        slots = new long[length];
        for (long pair : before) {
            if (pair != 0) {
                place(pair);
            }
        }
    }

    private void place(long pair) {
        int slot = wrap(hashOf(pair));
        while (slots[slot] != 0) {
            slot = wrap(slot + 1);
        }
        slots[slot] = pair;
    }

    private static int hashOf(long pair) {
        return (int) (pair >>> Integer.SIZE);
    }

    private int wrap(int slot) {
        return slot & (slots.length - 1);
    }
}
