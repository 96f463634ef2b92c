package dev.skein.replication.shard.read;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Adds up what the reads by offset of each entry have cost. Once that is as much as reading the entry whole, the next
 * reader does so, and shares it. Many subscriptions that catch up together then read each entry about once, and a lone
 * one pays at most twice its cost. The sums last until the next garbage collection, as shared entries do.
 *
 * <p>What sharing has saved pays for reading further entries whole at once. While readers keep sharing, none reads by
 * offset. When they stop, no more is wasted than was saved. Thread-safe.
 */
final class PartialReads {

    private static final int SLOTS = 512;

    /** Covers the first page of a group of subscriptions, whose entries nobody has shared yet. */
    static final long SAVED_BYTES_MAX = 16 << 20;

    private final AtomicLong savedBytes = new AtomicLong();

    /** A Raft index and its sum per slot. An entry replaces the one that had its slot. */
    private WeakReference<long[]> table = new WeakReference<>(null);

    /** A shared entry has made a read by offset of this cost unnecessary. */
    void saved(long cost) {
        if (savedBytes.get() < SAVED_BYTES_MAX) {
            savedBytes.addAndGet(cost);
        }
    }

    /** Adds the cost of a read, in bytes. Returns whether the entry should be read whole instead. */
    synchronized boolean prefersWhole(long index, long cost, int entryBytes) {
        if (savedBytes.get() >= entryBytes) {
            savedBytes.addAndGet(-entryBytes);
            return true;
        }
        long[] sums = table.get();
        if (sums == null) {
            sums = new long[2 * SLOTS];
            table = new WeakReference<>(sums);
        }
        int slot = 2 * (int) (index % SLOTS);
        long spent = sums[slot] == index ? sums[slot + 1] : 0;
        boolean whole = spent >= entryBytes;
        sums[slot] = index;
        sums[slot + 1] = whole ? 0 : spent + cost;
        return whole;
    }
}
