package dev.skein.replication.shard.row;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decoded rows in use: what the batch changed, and some that were used lately. What was changed stays until {@link #settle}. Owned by the apply thread.
 *
 * <p>A hash table with nothing between it and the rows (open addressing, linear probing): with 100,000 channels in turn none of this is in the
 * processor's caches, and each object on the way costs as much as all the arithmetic. For the same reason using a row only sets a mark on it. An order of use would also
 * store references between rows that are old, and each young collection looks through all old memory where some were stored.
 */
public final class RecentRows<K, V extends RecentRow<K>> {

    private static final int SLOTS_MIN = 16;

    /** The golden ratio's digits: neighbouring hashes end up far from each other. */
    private static final int SPREAD = 0x9E3779B9;

    private final IntSupplier keepMax;
    private final Function<K, V> load;

    /** At most half full; a row is in the first free slot from its own on. */
    private @Nullable V[] slots = slots(SLOTS_MIN);

    /** Of the rows' keys, slot by slot: rows that are only in the way aren't fetched. */
    private int[] hashes = new int[SLOTS_MIN];

    private int size;

    /** Who is next to be looked at whether to let it go. */
    private int hand;

    private final List<V> changed = new ArrayList<>();

    /**
     * No rows yet.
     *
     * @param keepMax how many stay besides those that were changed; looked up time and again
     * @param load finds a row that isn't here, or makes it
     */
    public RecentRows(IntSupplier keepMax, Function<K, V> load) {
        this.keepMax = keepMax;
        this.load = load;
    }

    public V get(K key) {
        return get(key, load);
    }

    /** The same with another way to make a row that is not here. */
    public V get(K key, Function<K, V> make) {
        int hash = key.hashCode() * SPREAD;
        V row = slots[find(key, hash)];
        if (row == null) {
            row = make.apply(key);
            add(row, hash);
        }
        row.used = true;
        return row;
    }

    /** Grows once for so many more rows. */
    public void reserve(int rows) {
        if (2 * (size + rows) > slots.length) {
            resize(4 * Integer.highestOneBit(size + rows));
        }
    }

    /** A row was changed that was looked up since the last call of {@link #trim}. */
    public void changed(V row) {
        if (!row.changed) {
            row.changed = true;
            changed.add(row);
        }
    }

    /** No more rows than this are handed out next. */
    public int changes() {
        return changed.size();
    }

    public void remove(K key) {
        int slot = find(key, key.hashCode() * SPREAD);
        V row = slots[slot];
        if (row != null) {
            row.changed = false;
            removeAt(slot);
        }
    }

    /** Hands out every changed row, in no order that matters, and keeps the most recent rows. */
    public void settle(Consumer<V> write) {
        handOut(write);
        trim();
    }

    private void handOut(Consumer<V> write) {
        for (V row : changed) {
            if (row.changed) {
                row.changed = false;
                write.accept(row);
            }
        }
        changed.clear();
    }

    /** Like {@link #settle}, but all rows go if there are too many, which is cheaper than choosing. */
    public void settleAndClear(Consumer<V> write) {
        handOut(write);
        if (size > keepMax.getAsInt()) {
            slots = slots(SLOTS_MIN);
            hashes = new int[slots.length];
            size = 0;
            hand = 0;
        }
    }

    /** Where a row is, or the free slot that shows that it isn't here. */
    private int find(K key, int hash) {
        int slot = withHash(hash, home(hash));
        while (slots[slot] != null && !slots[slot].isOf(key)) {
            slot = withHash(hash, after(slot));
        }
        return slot;
    }

    /** The first slot from this one on that is free or has a row of this hash. */
    private int withHash(int hash, int from) {
        int slot = from;
        while (slots[slot] != null && hashes[slot] != hash) {
            slot = after(slot);
        }
        return slot;
    }

    private void add(V row, int hash) {
        reserve(1);
        size++;
        put(row, hash);
    }

    private void resize(int length) {
        V[] before = slots;
        int[] hashesBefore = hashes;
        slots = slots(length);
        hashes = new int[length];
        for (int i = 0; i < before.length; i++) {
            if (before[i] != null) {
                put(before[i], hashesBefore[i]);
            }
        }
    }

    private void put(V row, int hash) {
        int slot = home(hash);
        while (slots[slot] != null) {
            slot = after(slot);
        }
        slots[slot] = row;
        hashes[slot] = hash;
    }

    /** Lets rows go that were not changed: round and round, and who was used since the last time is spared once. */
    public void trim() {
        int most = keepMax.getAsInt();
        while (size - changed.size() > most) {
            V row = slots[hand];
            if (row != null && !row.changed && !row.used) {
                removeAt(hand);
            } else {
                if (row != null) {
                    row.used = false;
                }
                hand = after(hand);
            }
        }
    }

    /** Those behind move up as far as they may, so that no free slot parts a row from its own. */
    private void removeAt(int slot) {
        int free = slot;
        for (int next = after(free); slots[next] != null; next = after(next)) {
            if (distance(home(hashes[next]), next) >= distance(free, next)) {
                slots[free] = slots[next];
                hashes[free] = hashes[next];
                free = next;
            }
        }
        slots[free] = null;
        size--;
    }

    private int home(int hash) {
        return (int) (Integer.toUnsignedLong(hash) * slots.length >>> Integer.SIZE);
    }

    private int after(int slot) {
        return slot + 1 & slots.length - 1;
    }

    private int distance(int from, int to) {
        return to - from & slots.length - 1;
    }

    @SuppressWarnings("unchecked")
    private static <V> V[] slots(int count) {
        return (V[]) new RecentRow<?>[count];
    }
}
