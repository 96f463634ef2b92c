package dev.skein.replication.store;

import dev.skein.replication.store.RocksCursor.Access;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers a shard's writes in memory and gives them to the store below together, and keeps its heads in a {@link
 * HeadCache}. Readers see both over the stored rows, and never cause a write. What a crash takes is replayed from the
 * Raft log, as everything is that the store below hasn't flushed. Thread-safe.
 */
final class GatheringShardStore implements ShardStore {

    /** Rows are stored after this long, so that a crash leaves little to replay and a quiet shard holds no heap. */
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** Rows are given on after so many writes: whoever does that holds the shard up, some microseconds for each row. */
    static final int WRITES_ENOUGH = 64;

    /** But not before there are so many other rows for each head that is not journaled. */
    static final int ROWS_PER_HEAD = 3;

    /** The same in bytes, for journaled heads. A head is stored once per flush, however often it changed. */
    static final int BYTES_PER_HEAD_BYTE = 8;

    private final ShardStore store;
    private final LongSupplier bytesMax;
    private final LongSupplier nanoTime;
    private final MemoryBudget.Share headMemory;
    private volatile RowCache cache = new RowCache();

    // Guarded by `this`.
    private GatheredRows rows = new GatheredRows();
    private HeadCache heads;
    private long version;
    private long writes;
    private long sinceNanos;

    /**
     * A gathering above another store.
     *
     * @param bytesMax of memory for gathered rows, looked up at each write. Reached: they are written
     * @param nanoTime for their age
     */
    GatheringShardStore(ShardStore store, LongSupplier bytesMax, LongSupplier nanoTime, MemoryBudget forHeads) {
        this.store = store;
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
        this.headMemory = forHeads.newShare();
        this.heads = new HeadCache(headMemory, version, this::gather);
        heads.load(store);
    }

    @Override
    public synchronized void journalHeads() {
        heads.startJournal();
    }

    synchronized boolean journalsHeads() {
        return heads.isJournaling();
    }

    @Override
    public synchronized void write(StoreChanges changes) {
        long now = nanoTime.getAsLong();
        sinceNanos = writes == 0 ? now : sinceNanos;
        version++;
        changes.forEach(this::change, batch -> heads.put(batch, version));
        writes++;
        boolean enough = writes >= WRITES_ENOUGH && outweighsHeads();
        if (enough || rows.bytes() + heads.pendingBytes() >= bytesMax.getAsLong() || isOverdue(now)) {
            flush();
        }
    }

    private void change(byte[] key, byte @Nullable [] value) {
        if (HeadCache.isHead(key)) {
            heads.put(key, value, version);
        } else {
            gather(key, value);
        }
    }

    private boolean outweighsHeads() {
        return heads.isJournaling()
                ? rows.bytes() >= BYTES_PER_HEAD_BYTE * heads.pendingBytes()
                : rows.size() >= ROWS_PER_HEAD * heads.pendingRows();
    }

    private void gather(byte[] key, byte @Nullable [] value) {
        rows.put(key, value, version);
    }

    private boolean isOverdue(long now) {
        return writes > 0 && now - sinceNanos > AGE_NANOS_MAX;
    }

    /** Frees memory even without writes: stores overdue rows, and evicts some heads if other shards need the space. */
    synchronized void shrink() {
        if (heads.isOverBudget() || isOverdue(nanoTime.getAsLong())) {
            writes++;
            flush();
        }
    }

    synchronized int cachedHeads() {
        return heads.size();
    }

    synchronized long cachedHeadBytes() {
        return heads.bytes();
    }

    /** Gives what was gathered to the store below. */
    synchronized void flush() {
        if (writes == 0) {
            return;
        }
        version++;
        heads.flush();
        store.write(rows);
        rows = new GatheredRows();
        writes = 0;
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        byte[] head = HeadCache.isHead(key) ? heads.get(key) : null;
        boolean known = head != null || (HeadCache.isHead(key) && heads.isComplete());
        return known ? head : changedOrStored(rows.find(key, version), store, key);
    }

    @Override
    public synchronized void readHeads(List<byte[]> keys, HeadConsumer found) {
        heads.read(keys, found, key -> changedOrStored(rows.find(key, version), store, key));
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        return cache.get(this, key);
    }

    @Override
    public Cursor ascending(byte[] from, byte[] to) {
        return cursor(from, to, Access.ASCENDING);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return cursor(from, to, Access.SCAN);
    }

    @Override
    public Cursor descending(byte[] from, byte[] to) {
        return cursor(from, to, Access.DESCENDING);
    }

    private synchronized Cursor cursor(byte[] from, byte[] to, Access access) {
        View view = new View();
        try {
            return view.cursor(from, to, access, view::close);
        } catch (RuntimeException failed) {
            view.close();
            throw failed;
        }
    }

    @Override
    public synchronized void clear() {
        store.clear();
        rows = new GatheredRows();
        heads = new HeadCache(headMemory, ++version, this::gather);
        cache = new RowCache();
        writes = 0;
    }

    @Override
    public void persist() {
        flush();
        store.persist();
    }

    @Override
    public synchronized StoreView view() {
        return new View();
    }

    private static byte @Nullable [] changedOrStored(
            GatheredRows.@Nullable Change change, StoreReader stored, byte[] key) {
        return change != null ? change.value : stored.get(key);
    }

    /** Created under the lock. Only its reads of heads take the lock again. */
    private final class View implements StoreView {
        private final StoreView stored = store.view();
        private final long seen = version;
        private final GatheredRows gathered = rows;
        private final RowCache cached = cache;
        private final HeadCache.Frozen frozen = heads.freeze(seen);

        @Override
        public byte @Nullable [] get(byte[] key) {
            byte[] head = cachedHead(key);
            return head != null ? head : changedOrStored(gathered.find(key, seen), stored, key);
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return cached.get(this, key);
        }

        @Override
        public Cursor ascending(byte[] from, byte[] to) {
            return cursor(from, to, Access.ASCENDING, () -> {});
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return cursor(from, to, Access.SCAN, () -> {});
        }

        @Override
        public Cursor descending(byte[] from, byte[] to) {
            return cursor(from, to, Access.DESCENDING, () -> {});
        }

        @Override
        public Cursor heads() {
            synchronized (GatheringShardStore.this) {
                return frozen.all().orElseGet(StoreView.super::heads);
            }
        }

        @Override
        public long version() {
            return seen;
        }

        @Override
        public Optional<List<byte[]>> headsChangedSince(long earlier, int keysMax) {
            synchronized (GatheringShardStore.this) {
                return heads.changedSince(earlier, keysMax);
            }
        }

        @Override
        public void close() {
            synchronized (GatheringShardStore.this) {
                frozen.close();
            }
            stored.close();
        }

        Cursor cursor(byte[] from, byte[] to, Access access, Runnable onClose) {
            boolean descending = access == Access.DESCENDING;
            return new OverlayCursor(
                    gathered.range(from, to, descending, seen),
                    switch (access) {
                        case ASCENDING -> stored.ascending(from, to);
                        case DESCENDING -> stored.descending(from, to);
                        case SCAN -> stored.scan(from, to);
                    },
                    descending,
                    this::cachedHead,
                    onClose);
        }

        private byte @Nullable [] cachedHead(byte[] key) {
            if (!HeadCache.isHead(key)) {
                return null;
            }
            synchronized (GatheringShardStore.this) {
                return frozen.get(key);
            }
        }
    }
}
