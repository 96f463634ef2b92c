package dev.skein.replication.store;

import com.google.common.primitives.ImmutableIntArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A write-back cache of one shard's channel heads. A head's own row is written when it enters the cache and when it
 * leaves, so the store below knows every name and can list them in order. Changes in between go to the {@link
 * HeadJournal}, or to the head's own row while the data must stay readable by earlier releases.
 *
 * <p>Each flush also copies some unchanged heads to the journal. After a lap over all of them the older journal is
 * deleted, so it holds at most a few times the cache. Guarded by its owner.
 */
final class HeadCache {

    /** The head's own row is out of date. */
    private static final int DIRTY = 2;

    /** It has changed since the last flush. */
    private static final int PENDING = 4;

    /** Journaled bytes per byte that is copied again. More makes the journal, and so a restart, longer. */
    private static final int COPY_RATIO = 3;

    /** The least recently changed of so many random heads is evicted. */
    private static final int EVICTION_SAMPLES = 4;

    /** Evictions per flush beyond those that new heads cause, when other shards need the memory. */
    private static final int EXTRA_EVICTIONS = 1_024;

    private static final int PREFETCHED_ROWS = 128;

    /** The largest cache that is copied for a scan. Writes wait for the copy. */
    private static final int COPIED_BYTES_MAX = 16 << 20;

    private final FlatRows rows = new FlatRows();
    private final HeadJournal journal = new HeadJournal();
    private final MemoryBudget.Share memory;
    private final BiConsumer<byte[], byte @Nullable []> below;
    private final List<Frozen> views = new ArrayList<>();
    private ImmutableIntArray.Builder pending = ImmutableIntArray.builder();
    private int pendingHeads;
    private long pendingBytes;
    private long addedBytes;
    private int addedHeads;
    private int lap = FlatRows.FIRST;
    private boolean journaling;

    /** Whether every head is cached, so that a new channel needs no read. */
    private boolean complete = true;

    /** No head that has left the cache was changed after this version. */
    private long departedVersion;

    /** @param below takes the rows to store */
    HeadCache(MemoryBudget.Share memory, long version, BiConsumer<byte[], byte @Nullable []> below) {
        this.memory = memory;
        this.departedVersion = version;
        this.below = below;
    }

    static boolean isHead(byte[] key) {
        return key.length > 0 && key[0] == ShardStore.HEADS;
    }

    void load(StoreReader store) {
        journaling = journal.replay(store, (key, value) -> {
            int row = rows.find(key);
            if (value != null) {
                rows.setFlags(rows.put(row, key, value, 0), DIRTY);
            } else if (row != FlatRows.ABSENT) {
                rows.remove(row);
            }
            rows.compact(lap);
        });
        preload(store);
        memory.use(rows.bytes());
    }

    /** One scan costs a fraction of reading each head when it is needed. */
    private void preload(StoreReader store) {
        long bytesMax = memory.unusedByOthers();
        try (Cursor heads = store.ascending(new byte[] {ShardStore.HEADS}, new byte[] {ShardStore.HEADS + 1})) {
            while (complete && heads.next()) {
                byte[] key = heads.key();
                if (rows.find(key) == FlatRows.ABSENT) {
                    byte[] value = heads.value();
                    complete = rows.bytes() < bytesMax && fits(key, value.length);
                    if (complete) {
                        rows.put(FlatRows.ABSENT, key, value, 0);
                    }
                }
            }
        }
    }

    private static boolean fits(byte[] key, int valueLength) {
        return key.length + valueLength <= FlatRows.ROW_BYTES_MAX;
    }

    int size() {
        return rows.size();
    }

    long bytes() {
        return rows.bytes();
    }

    boolean isOverBudget() {
        return rows.size() > 0 && rows.bytes() > memory.bytesMax();
    }

    boolean isComplete() {
        return complete;
    }

    /** See {@link StoreReader#readHeads}. The function reads a head that is not cached. */
    void read(List<byte[]> keys, HeadConsumer consumer, Function<byte[], byte @Nullable []> uncached) {
        int[] found = rows.find(keys);
        for (int i = 0; i < found.length; i++) {
            if (found[i] != FlatRows.ABSENT) {
                rows.read(found[i], i, consumer);
            } else if (!complete) {
                byte[] row = uncached.apply(keys.get(i));
                if (row != null) {
                    consumer.accept(i, row, 0, row.length, HeadBatch.NO_ADDRESS);
                }
            }
        }
    }

    boolean isJournaling() {
        return journaling;
    }

    void startJournal() {
        journaling = true;
    }

    /** Null if the head is not cached. */
    byte @Nullable [] get(byte[] key) {
        int row = rows.find(key);
        return row == FlatRows.ABSENT ? null : rows.value(row);
    }

    /** Changes heads with their cache misses overlapped. Most are overwritten where they were read. */
    void put(HeadBatch batch, long version) {
        int[] found = locate(batch);
        for (int i = 0; i < found.length; i++) {
            if (i % PREFETCHED_ROWS == 0) {
                rows.prefetch(found, i, Math.min(found.length, i + PREFETCHED_ROWS));
            }
            int row = rows.has(found[i], FlatRows.LIVE) ? found[i] : rows.find(batch.keys[i]);
            int length = batch.offsets[i + 1] - batch.offsets[i];
            if (row != FlatRows.ABSENT && rows.canHold(row, length) && fits(batch.keys[i], length)) {
                preserve(row);
                rows.overwrite(row, batch.values, batch.offsets[i], length, version);
                markPending(row);
            } else {
                put(row, batch.keys[i], batch.value(i), version);
            }
        }
    }

    /** A row that was found by its address may have been moved or removed since. */
    private int[] locate(HeadBatch batch) {
        int[] found = new int[batch.size];
        List<byte[]> unaddressed = new ArrayList<>();
        for (int i = 0; i < found.length; i++) {
            found[i] = rows.at(batch.addresses[i]);
            if (found[i] == FlatRows.ABSENT) {
                unaddressed.add(batch.keys[i]);
            }
        }
        int[] lookedUp = rows.find(unaddressed);
        for (int i = 0, next = 0; next < lookedUp.length; i++) {
            if (found[i] == FlatRows.ABSENT) {
                found[i] = lookedUp[next++];
            }
        }
        return found;
    }

    /** A null value removes the head. */
    void put(byte[] key, byte @Nullable [] value, long version) {
        put(rows.find(key), key, value, version);
    }

    private void put(int row, byte[] key, byte @Nullable [] value, long version) {
        int end = rows.end();
        if (value == null || !fits(key, value.length)) {
            complete &= value == null;
            if (row != FlatRows.ABSENT) {
                release(row);
            }
            departedVersion = version;
            below.accept(key, value);
        } else if (row == FlatRows.ABSENT) {
            rows.put(row, key, value, version);
            addedHeads++;
            below.accept(key, value);
        } else {
            preserve(row);
            markPending(rows.put(row, key, value, version));
        }
        addedBytes += rows.end() - end;
    }

    /** Of the heads that the next flush stores. */
    long pendingBytes() {
        return pendingBytes;
    }

    /** How many heads the next flush stores. */
    int pendingRows() {
        return pendingHeads;
    }

    /** Passes on the rows that record every change so far. They must be stored atomically. */
    void flush() {
        int[] changed = pending.build().toArray();
        for (int i = 0; i < changed.length; i++) {
            if (i % PREFETCHED_ROWS == 0) {
                rows.prefetch(changed, i, Math.min(changed.length, i + PREFETCHED_ROWS));
            }
            store(changed[i]);
        }
        evict();
        if (journaling) {
            copyForward(pendingBytes / COPY_RATIO + addedBytes);
            journal.write(below);
        }
        lap = rows.compact(lap);
        pending = ImmutableIntArray.builder();
        pendingHeads = 0;
        pendingBytes = 0;
        addedHeads = 0;
        addedBytes = 0;
    }

    /** See {@link StoreView#headsChangedSince}. */
    Optional<List<byte[]>> changedSince(long version, int keysMax) {
        if (departedVersion > version) {
            return Optional.empty();
        }
        ImmutableIntArray.Builder changed = ImmutableIntArray.builder();
        int count = 0;
        for (int row = FlatRows.FIRST; row < rows.end(); row = rows.after(row)) {
            if (rows.has(row, FlatRows.LIVE) && rows.version(row) > version) {
                if (++count > keysMax) {
                    return Optional.empty();
                }
                changed.add(row);
            }
        }
        return Optional.of(changed.build().stream().mapToObj(rows::key).toList());
    }

    /** The cache as it is now, until the result is closed. */
    Frozen freeze(long version) {
        Frozen view = new Frozen(version);
        views.add(view);
        return view;
    }

    private void markPending(int row) {
        if (!rows.has(row, PENDING)) {
            rows.setFlags(row, DIRTY | PENDING);
            pending.add(row);
            pendingHeads++;
            pendingBytes += rows.after(row) - row;
        }
    }

    private void store(int row) {
        if (!rows.has(row, PENDING)) {
            return;
        }
        rows.setFlags(row, journaling ? DIRTY : 0);
        if (journaling) {
            rows.copyTo(row, journal);
        } else {
            below.accept(rows.key(row), rows.value(row));
        }
    }

    private void evict() {
        long bytesMax = memory.bytesMax();
        for (int left = 2 * addedHeads + EXTRA_EVICTIONS;
                left > 0 && rows.size() > 0 && rows.bytes() > bytesMax;
                left--) {
            int oldest = rows.random();
            for (int i = 1; i < EVICTION_SAMPLES; i++) {
                int other = rows.random();
                oldest = rows.version(other) < rows.version(oldest) ? other : oldest;
            }
            if (rows.has(oldest, DIRTY)) {
                below.accept(rows.key(oldest), rows.value(oldest));
            }
            departedVersion = Math.max(departedVersion, rows.version(oldest));
            release(oldest);
            complete = false;
        }
        memory.use(rows.bytes());
    }

    private void release(int row) {
        preserve(row);
        if (journaling && rows.has(row, DIRTY)) {
            journal.release(rows.key(row));
        }
        rows.remove(row);
    }

    private void copyForward(long bytes) {
        for (long end = Math.min(rows.end(), lap + bytes); lap < end; lap = rows.after(lap)) {
            if (rows.has(lap, DIRTY)) {
                rows.copyTo(lap, journal);
            }
        }
        if (lap == rows.end()) {
            lap = FlatRows.FIRST;
            journal.endLap();
        }
    }

    /** Copies a head into the open views that see it, before it changes. */
    private void preserve(int row) {
        for (int i = 0; i < views.size(); i++) {
            Frozen view = views.get(i);
            if (rows.version(row) <= view.version) {
                view.replaced.appendCopy(rows, row);
            }
        }
    }

    /** The cached heads at one version. It holds a copy of each that has changed since. */
    final class Frozen {
        private final long version;
        private final FlatRows replaced = new FlatRows();
        private final boolean wasComplete = complete;

        private Frozen(long version) {
            this.version = version;
        }

        /** Null if the head was not cached at that version. */
        byte @Nullable [] get(byte[] key) {
            int row = rows.find(key);
            if (row != FlatRows.ABSENT && rows.version(row) <= version) {
                return rows.value(row);
            }
            replaced.indexCopies();
            int copy = replaced.find(key);
            return copy == FlatRows.ABSENT ? null : replaced.value(copy);
        }

        /** A copy of all heads, if the cache had them and is small enough. The cursor needs no lock. */
        Optional<Cursor> all() {
            return wasComplete && rows.end() + replaced.end() <= COPIED_BYTES_MAX
                    ? Optional.of(FlatRows.scan(rows, replaced, version))
                    : Optional.empty();
        }

        void close() {
            views.remove(this);
        }
    }
}
