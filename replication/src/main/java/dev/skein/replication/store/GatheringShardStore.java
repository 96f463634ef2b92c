package dev.skein.replication.store;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers a shard's writes in memory and gives them to the store below together: when there are many, or when somebody wants to look at
 * more than single rows. A row that changes with every write, as a channel's head does, is then stored once. What a crash
 * takes is replayed from the Raft log, as everything is that the store below hasn't flushed.
 *
 * <p>Thread-safe; a reader may find itself writing what the apply thread has gathered.
 */
final class GatheringShardStore implements ShardStore {

    /** Rows are given on at the first write after this long, so that a crash leaves seconds of a log to replay and not minutes. */
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** Rows are given on after so many writes: whoever does that holds the shard up, some microseconds for each row. */
    static final int WRITES_ENOUGH = 64;

    /** But not before there are so many other rows for each changing one, because those are stored again each time. */
    static final int ROWS_PER_CHANGING = 3;

    private final ShardStore store;
    private final LongSupplier bytesMax;
    private final LongSupplier nanoTime;

    // Guarded by `this`.
    private final GatheredRows rows = new GatheredRows();
    private long gathering = 1;
    private long writes;
    private long changing;
    private long changingBytes;
    private long sinceNanos;

    /**
     * A gathering above another store.
     *
     * @param bytesMax of memory for gathered rows, looked up at each write. Reached: they are written
     * @param nanoTime for their age
     */
    GatheringShardStore(ShardStore store, LongSupplier bytesMax, LongSupplier nanoTime) {
        this.store = store;
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized void write(StoreChanges changes) {
        long now = nanoTime.getAsLong();
        sinceNanos = isEmpty() ? now : sinceNanos;
        changes.forEach(rows::put, this::gather);
        writes++;
        boolean enough = writes >= WRITES_ENOUGH && rows.size() - changing >= ROWS_PER_CHANGING * changing;
        if (enough || rows.bytes() + changingBytes >= bytesMax.getAsLong() || now - sinceNanos > AGE_NANOS_MAX) {
            flush();
        }
    }

    private void gather(ChangingRow row) {
        row.written();
        if (row.join(gathering)) {
            rows.put(row);
            changing++;
            changingBytes += row.size();
        }
    }

    /** Gives what was gathered to the store below. */
    synchronized void flush() {
        if (isEmpty()) {
            return;
        }
        store.write(rows);
        forget();
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        int row = rows.find(key);
        return row == GatheredRows.ABSENT ? store.get(key) : rows.value(row);
    }

    @Override
    public Cursor ascending(byte[] from, byte[] to) {
        flush();
        return store.ascending(from, to);
    }

    @Override
    public Cursor descending(byte[] from, byte[] to) {
        flush();
        return store.descending(from, to);
    }

    @Override
    public synchronized void clear() {
        forget();
        store.clear();
    }

    @Override
    public void persist() {
        flush();
        store.persist();
    }

    @Override
    public synchronized StoreView view() {
        flush();
        return store.view();
    }

    private boolean isEmpty() {
        return rows.size() == 0;
    }

    private void forget() {
        rows.clear();
        gathering++;
        writes = 0;
        changing = 0;
        changingBytes = 0;
    }
}
