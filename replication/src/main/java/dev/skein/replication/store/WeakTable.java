package dev.skein.replication.store;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds values by Raft index while they are in memory anyway. Readers look one up for each message. An LRU cache
 * records every lookup, so they would contend for it; here a lookup writes nothing.
 *
 * <p>The tables of all shards share one direct-mapped array, which takes about 1 MiB when full. A value replaces the
 * one that had its slot. Thread-safe.
 */
public final class WeakTable<V> {

    static final int SLOTS = 1 << 14;

    /** About the golden section of the slots, which separates shards that are at similar indexes. */
    private static final int TABLE_DISTANCE = 10_125;

    private static final AtomicReferenceArray<@Nullable Slot> ALL = new AtomicReferenceArray<>(SLOTS);
    private static final AtomicInteger TABLES = new AtomicInteger();

    private final int firstSlot = TABLES.getAndAdd(TABLE_DISTANCE);

    @SuppressWarnings("unchecked") // A slot of this table was filled by its put.
    public @Nullable V get(long index) {
        Slot slot = ALL.get(slotOf(index));
        return slot != null && slot.table == this && slot.index == index ? (V) slot.get() : null;
    }

    public void put(long index, V value) {
        ALL.set(slotOf(index), new Slot(this, index, value));
    }

    private int slotOf(long index) {
        return (int) (firstSlot + index) & (SLOTS - 1);
    }

    private static final class Slot extends WeakReference<Object> {
        final WeakTable<?> table;
        final long index;

        Slot(WeakTable<?> table, long index, Object value) {
            super(value);
            this.table = table;
            this.index = index;
        }
    }
}
