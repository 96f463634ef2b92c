package dev.skein.replication.store;

import dev.skein.replication.store.RocksCursor.Access;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/** One shard's rows in the node's RocksDB: every key is prefixed by the shard's number. */
final class RocksShardStore implements ShardStore {

    private final RocksDB db;
    private final RocksOptions options;
    private final UseGate gate;
    private final StoreFailures failures;
    private final RocksCursor.Source source;
    private final int number;
    private final WriteBatches batches;

    RocksShardStore(RocksCursor.Source source, RocksOptions options, WriteBatches batches, int number) {
        this.source = source;
        this.db = source.db();
        this.options = options;
        this.gate = source.gate();
        this.failures = source.failures();
        this.number = number;
        this.batches = batches;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        gate.enter();
        try {
            return get(options.reads, key);
        } finally {
            gate.leave();
        }
    }

    @Override
    public Cursor ascending(byte[] from, byte[] to) {
        return new RocksCursor(source, prefixed(from), prefixed(to), null, Access.ASCENDING);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return new RocksCursor(source, prefixed(from), prefixed(to), null, Access.SCAN);
    }

    @Override
    public Cursor descending(byte[] from, byte[] to) {
        return new RocksCursor(source, prefixed(from), prefixed(to), null, Access.DESCENDING);
    }

    @Override
    public void write(StoreChanges changes) {
        gate.enter();
        WriteBatch batch = batches.take();
        try {
            changes.forEach((key, value) -> add(batch, key, value));
            db.write(options.writes, batch);
        } catch (RocksDBException e) {
            throw failures.of("write failed", e);
        } finally {
            batches.giveBack(batch);
            gate.leave();
        }
    }

    private void add(WriteBatch batch, byte[] key, byte @Nullable [] value) {
        try {
            if (value == null) {
                batch.delete(prefixed(key));
            } else {
                batch.put(prefixed(key), value);
            }
        } catch (RocksDBException e) {
            throw failures.of("write failed", e);
        }
    }

    @Override
    public void clear() {
        gate.enter();
        try (WriteBatch batch = new WriteBatch()) {
            batch.deleteRange(RocksStore.prefix(number), RocksStore.prefix(number + 1));
            db.write(options.writes, batch);
        } catch (RocksDBException e) {
            throw failures.of("clear failed", e);
        } finally {
            gate.leave();
        }
    }

    @Override
    public void persist() {
        gate.enter();
        // By default RocksDB first waits for a moment without load, which may not come.
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            db.flush(wait);
        } catch (RocksDBException e) {
            throw failures.of("flush failed", e);
        } finally {
            gate.leave();
        }
    }

    @Override
    public StoreView view() {
        gate.enter();
        return new RocksView(db.getSnapshot());
    }

    private byte @Nullable [] get(ReadOptions reads, byte[] key) {
        try {
            return db.get(reads, prefixed(key));
        } catch (RocksDBException e) {
            throw failures.of("read failed", e);
        }
    }

    private byte[] prefixed(byte[] key) {
        return ByteBuffer.allocate(Integer.BYTES + key.length)
                .putInt(number)
                .put(key)
                .array();
    }

    /** Stays inside the gate until it is closed. */
    private final class RocksView implements StoreView {

        private final Snapshot snapshot;
        private final ReadOptions reads;
        private boolean closed;

        RocksView(Snapshot snapshot) {
            this.snapshot = snapshot;
            this.reads = new ReadOptions().setSnapshot(snapshot);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return RocksShardStore.this.get(reads, key);
        }

        @Override
        public Cursor ascending(byte[] from, byte[] to) {
            return new RocksCursor(source, prefixed(from), prefixed(to), snapshot, Access.ASCENDING);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return new RocksCursor(source, prefixed(from), prefixed(to), snapshot, Access.SCAN);
        }

        @Override
        public Cursor descending(byte[] from, byte[] to) {
            return new RocksCursor(source, prefixed(from), prefixed(to), snapshot, Access.DESCENDING);
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                reads.close();
                db.releaseSnapshot(snapshot);
                gate.leave();
            }
        }
    }

    static byte[] unprefixed(byte[] key) {
        return Arrays.copyOfRange(key, Integer.BYTES, key.length);
    }
}
