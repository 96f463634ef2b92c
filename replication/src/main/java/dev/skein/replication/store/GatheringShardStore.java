package dev.skein.replication.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** What a row takes in memory besides its bytes. */
    static final int ROW_BYTES = 120;

    /** Rows are given on at the first write after this long, so that a crash leaves seconds of a log to replay and not minutes. */
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** Rows are given on after so many writes: whoever does that holds the shard up, some microseconds for each row. */
    static final int WRITES_ENOUGH = 64;

    /** But not before there are so many other rows for each changing one, because those are stored again each time. */
    static final int ROWS_PER_CHANGING = 3;

    /** Stands for a row that is to be removed. */
    private static final byte[] REMOVED = new byte[0];

    private final ShardStore store;
    private final LongSupplier bytesMax;
    private final LongSupplier nanoTime;

    // Guarded by `this`. In the order in which they came, which is much like that of their keys and of their places in
    // memory.
    private final Map<RowKey, byte[]> rows = new LinkedHashMap<>();
    private final Map<RowKey, ChangingRow> changing = new LinkedHashMap<>();
    private long gathering = 1;
    private long writes;
    private long bytes;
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
        changes.forEach(this::gather, this::gather);
        writes++;
        boolean enough = writes >= WRITES_ENOUGH && rows.size() >= ROWS_PER_CHANGING * changing.size();
        if (enough || bytes >= bytesMax.getAsLong() || now - sinceNanos > AGE_NANOS_MAX) {
            flush();
        }
    }

    private void gather(byte[] key, byte @Nullable [] value) {
        byte[] gathered = value == null ? REMOVED : value;
        byte[] before = rows.put(new RowKey(key), gathered);
        bytes += gathered.length + (before == null ? key.length + ROW_BYTES : -before.length);
    }

    private void gather(ChangingRow row) {
        row.written();
        if (row.join(gathering)) {
            changing.put(new RowKey(row.key()), row);
            bytes += row.key().length + row.size() + ROW_BYTES;
        }
    }

    /** Gives what was gathered to the store below, in the order of keys: RocksDB then finds each row's place beside the one before. */
    synchronized void flush() {
        if (isEmpty()) {
            return;
        }
        List<Row> all = new ArrayList<>(rows.size() + changing.size());
        changing.forEach((key, row) -> all.add(new Row(key.bytes, row.value())));
        rows.forEach((key, value) -> all.add(new Row(key.bytes, value == REMOVED ? null : value)));
        all.sort((one, other) -> Arrays.compareUnsigned(one.key, other.key));
        store.write(change -> all.forEach(row -> change.accept(row.key, row.value)));
        forget();
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        byte[] gathered = gathered(new RowKey(key));
        if (gathered == null) {
            return store.get(key);
        }
        return gathered == REMOVED ? null : gathered;
    }

    private byte @Nullable [] gathered(RowKey key) {
        byte[] value = rows.get(key);
        if (value != null) {
            return value;
        }
        ChangingRow row = changing.get(key);
        return row == null ? null : row.value();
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
        return rows.isEmpty() && changing.isEmpty();
    }

    private void forget() {
        rows.clear();
        changing.clear();
        gathering++;
        writes = 0;
        bytes = 0;
    }

    @SuppressWarnings("ArrayRecordComponent") // compared by nobody
    private record Row(byte[] key, byte @Nullable [] value) {}
}
