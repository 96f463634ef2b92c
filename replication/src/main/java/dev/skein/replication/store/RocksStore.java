package dev.skein.replication.store;

import dev.skein.core.ShardId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's one RocksDB, shared by all shards: each has a number, and its keys start with it. Numbers are never used again, so
 * a shard that was dropped and comes back starts empty. Thread-safe.
 */
public final class RocksStore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);

    /** Shard number 0 holds the numbers themselves. */
    private static final int NUMBERS = 0;

    /** Readers are short; longer than this means one hangs, and then the database is leaked rather than freed under it. */
    private static final long CLOSE_WAIT_MILLIS = 10_000;

    private final RocksOptions options;
    private final RocksDB db;
    private final UseGate gate = new UseGate();
    private final StoreFailures failures = new StoreFailures();
    private final WriteBatches batches = new WriteBatches();

    /** Memory in which all shards gather writes. The more of it, the more often a row changes before it is stored. */
    private static final long GATHERED_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** A head takes about 80 bytes. One that is not cached costs a read and up to two writes when it changes. */
    private static final MemoryBudget HEADS = MemoryBudget.partOfHeap(8);

    /** What each shard gathers in any case. */
    private static final long SHARD_GATHERS_MIN = 1 << 20;

    /** What each gathers at most: it is written in one go, into a write buffer of that size. */
    private static final long SHARD_GATHERS_MAX = 8 << 20;

    /** What gathers writes, by shard number. */
    private final Map<Integer, GatheringShardStore> gathering = new ConcurrentHashMap<>();

    private final BlobFiles blobs;
    private final StoreCompaction compaction;
    private volatile boolean writesBlobs;

    private RocksStore(RocksOptions options, RocksDB db) {
        this.options = options;
        this.db = db;
        this.blobs = new BlobFiles(db);
        this.compaction = new StoreCompaction(db, blobs);
    }

    /**
     * Opens or creates the store.
     *
     * @throws StoreException when it can't be opened; {@link StoreException#damaged()} tells whether it would help to delete the directory
     */
    public static RocksStore open(Path directory) {
        return open(directory, RocksOptions.BLOCK_CACHE_BYTES, false);
    }

    /** Like {@link #open}, but RocksDB starts no compaction before {@link #resumeCompactions}. */
    public static RocksStore openPaused(Path directory) {
        return open(directory, RocksOptions.BLOCK_CACHE_BYTES, true);
    }

    /** The same with a small block cache, for one table that is reached through {@link #rows}. */
    public static RocksStore openSmall(Path directory) {
        return open(directory, RocksOptions.SMALL_BLOCK_CACHE_BYTES, false);
    }

    private static RocksStore open(Path directory, long blockCacheBytes, boolean paused) {
        loadLibrary();
        RocksOptions options = new RocksOptions(blockCacheBytes);
        options.options.setDisableAutoCompactions(paused);
        try {
            Files.createDirectories(directory);
            return new RocksStore(options, RocksDB.open(options.options, directory.toString()));
        } catch (RocksDBException | IOException e) {
            options.close();
            throw failure("store " + directory + " can't be opened", e);
        }
    }

    private static void loadLibrary() {
        NativeRocks.load();
        RocksDB.loadLibrary();
    }

    /** The rows of a shard, the same object each time; at most one writer at a time. */
    public synchronized ShardStore shardStore(ShardId shard) {
        return inside(() -> {
            byte[] numberKey = numberKey(shard);
            byte[] known = db.get(numberKey);
            int number = known != null ? ByteBuffer.wrap(known).getInt() : assign(numberKey);
            return gathering.computeIfAbsent(
                    number,
                    unseen -> new GatheringShardStore(
                            new RocksShardStore(new RocksCursor.Source(db, gate, failures), options, batches, number),
                            this::gatheredBytesMax,
                            System::nanoTime,
                            HEADS));
        });
    }

    /** The rows of a store that has no shards. Writes are not gathered. */
    public ShardStore rows() {
        return new RocksShardStore(new RocksCursor.Source(db, gate, failures), options, batches, 1);
    }

    public void resumeCompactions() {
        inside(() -> {
            db.enableAutoCompaction(List.of(db.getDefaultColumnFamily()));
            return null;
        });
    }

    /** Whether so many files wait for a compaction that reads slow down. */
    public boolean hasCompactionBacklog() {
        return Integer.parseInt(inside(() -> db.getProperty("rocksdb.num-files-at-level0"))) > RocksOptions.RUNS_MAX;
    }

    /** Bytes of the table and blob files. A compaction may need as many again. */
    public long bytesOnDisk() {
        return inside(() -> db.getLongProperty("rocksdb.live-sst-files-size")
                + blobs.usage().bytes());
    }

    /** About the bytes that {@link #reclaim} would write; empty unless it is worth that. */
    public OptionalLong compactedBytes() {
        return dueCompaction().stream().mapToLong(StoreCompaction.Plan::bytes).findAny();
    }

    /** Frees the space of deleted rows, if much of the store may be such. Blocks until done or the store closes. */
    public void reclaim() {
        dueCompaction().ifPresent(plan -> compact(plan.rewritesBlobs()));
    }

    /** Rewrites all files without deleted rows. Blocks until that is done or the store closes. */
    public void compact() {
        compact(true);
    }

    /** Removes the keys of former table files from the disk. Blocks for a flush. */
    void rewriteManifest() {
        inside(() -> {
            ManifestRewrite.run(db, options.writes);
            return null;
        });
    }

    private void compact(boolean rewritesBlobs) {
        inside(() -> {
            compaction.run(rewritesBlobs);
            return null;
        });
    }

    private Optional<StoreCompaction.Plan> dueCompaction() {
        Collection<GatheringShardStore> shards = gathering.values();
        long heads = shards.stream().mapToLong(GatheringShardStore::cachedHeads).sum();
        long headBytes =
                shards.stream().mapToLong(GatheringShardStore::cachedHeadBytes).sum();
        return inside(() -> compaction.due(heads, headBytes));
    }

    /** RocksDB's number of the last write. */
    long sequence() {
        return inside(db::getLatestSequenceNumber);
    }

    /** Whether a view is open that does not see all writes up to a {@link #sequence}. */
    boolean hasViewBefore(long sequence) {
        long oldest = inside(() -> db.getLongProperty("rocksdb.oldest-snapshot-sequence"));
        return oldest != 0 && oldest < sequence;
    }

    /** Of one shard; fewer shards gather more each. */
    private long gatheredBytesMax() {
        long share = GATHERED_BYTES / Math.max(gathering.size(), 1);
        return Math.min(SHARD_GATHERS_MAX, Math.max(SHARD_GATHERS_MIN, share));
    }

    /** Forgets a shard and all its rows. Its earlier {@code ShardStore} must not be written any more. */
    public synchronized void drop(ShardId shard) {
        inside(() -> {
            byte[] known = db.get(numberKey(shard));
            if (known != null) {
                int number = ByteBuffer.wrap(known).getInt();
                gathering.remove(number);
                try (WriteBatch batch = new WriteBatch()) {
                    batch.delete(numberKey(shard));
                    batch.deleteRange(prefix(number), prefix(number + 1));
                    db.write(options.writes, batch);
                    compaction.shardDropped();
                }
            }
            return null;
        });
    }

    /** Lets quiet shards give up their gathered rows, and heads whose memory others need. Call it periodically. */
    public void shrinkCaches() {
        gathering.values().forEach(GatheringShardStore::shrink);
    }

    /**
     * Starts to use {@link BlobFiles} once a shard has format 7: earlier releases would never free them. Call it
     * periodically; the one call that changes something blocks for the disk.
     */
    public void enableBlobs() {
        if (!writesBlobs && gathering.values().stream().anyMatch(GatheringShardStore::journalsHeads)) {
            writesBlobs = true;
            inside(() -> {
                blobs.enable();
                return null;
            });
        }
    }

    /** Makes everything written so far survive a crash; blocks for the disk. */
    public void flush() {
        gathering.values().forEach(GatheringShardStore::flush);
        rows().persist();
    }

    /** What is damaged, if something that was read since the store was opened was. Only an empty directory helps: the content comes back from snapshot and log. */
    public Optional<String> damage() {
        return failures.damage();
    }

    /**
     * Reads every table file and live blob again, past the cache, until one is damaged: {@link #damage} then says so.
     *
     * @param pace told of bytes read; may block
     */
    public void verify(LongConsumer pace) {
        List<LiveFileMetaData> files = inside(db::getLiveFilesMetaData);
        for (LiveFileMetaData file : files) {
            if (!inside(() -> isWhole(file))) {
                return;
            }
            pace.accept(file.size());
        }
        if (inside(blobs::usage).files() > 0) {
            verifyBlobs(pace);
        }
    }

    private void verifyBlobs(LongConsumer pace) {
        try {
            for (Optional<byte[]> next = Optional.of(new byte[0]); next.isPresent(); ) {
                byte[] from = next.get();
                next = inside(() -> blobs.verifyFrom(from));
                pace.accept(BlobFiles.VERIFIED_BYTES);
            }
        } catch (StoreException failed) {
            if (!failed.damaged()) {
                throw failed;
            }
        }
    }

    private boolean isWhole(LiveFileMetaData file) {
        // A filter's partitions are checked only by being loaded, into the empty cache that such options come with.
        try (Options uncached = new Options().setTableFormatConfig(options.tables());
                SstFileReader reader = new SstFileReader(uncached)) {
            reader.open(Path.of(file.path(), file.fileName()).toString());
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException failed) {
            boolean live = db.getLiveFilesMetaData().stream()
                    .anyMatch(each -> each.fileName().equals(file.fileName()));
            if (live) {
                failures.damaged("table file " + file.fileName() + ": " + failed.getMessage());
            }
            // One that was compacted away meanwhile is nobody's loss.
            return !live;
        }
    }

    /** Bytes of native memory in use: write buffers, block cache and table readers. */
    public long memoryBytes() {
        return inside(() -> {
            long sum = 0;
            for (String part : List.of(
                    "rocksdb.cur-size-all-mem-tables",
                    "rocksdb.block-cache-usage",
                    "rocksdb.estimate-table-readers-mem")) {
                sum += db.getLongProperty(part);
            }
            return sum;
        });
    }

    @Override
    public void close() {
        compaction.cancel();
        try {
            gathering.values().forEach(GatheringShardStore::flush);
        } catch (RuntimeException e) {
            LOG.warn("rows not written at close; replicas replay more of their logs: {}", e.getMessage());
        }
        if (!gate.close()) {
            return;
        }
        if (!gate.awaitEmpty(CLOSE_WAIT_MILLIS)) {
            LOG.warn("store stays open: a reader didn't end within {} ms", CLOSE_WAIT_MILLIS);
            return;
        }
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            db.flush(wait);
        } catch (RocksDBException e) {
            LOG.warn("store not flushed at close; replicas replay more of their logs: {}", e.getMessage());
        }
        batches.close();
        db.close();
        options.close();
    }

    static byte[] prefix(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    static StoreException failure(String what, Exception cause) {
        boolean damaged = cause instanceof RocksDBException rocks
                && rocks.getStatus() != null
                && (rocks.getStatus().getCode() == Status.Code.Corruption || BlobFiles.isMissing(rocks));
        return new StoreException(what + ": " + cause.getMessage(), damaged, cause);
    }

    private int assign(byte[] numberKey) throws RocksDBException {
        byte[] counterKey = prefix(NUMBERS);
        byte[] last = db.get(counterKey);
        int number = last == null ? 1 : ByteBuffer.wrap(last).getInt() + 1;
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(counterKey, prefix(number));
            batch.put(numberKey, prefix(number));
            db.write(options.writes, batch);
        }
        return number;
    }

    private static byte[] numberKey(ShardId shard) {
        byte[] name = shard.group().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + name.length)
                .putInt(NUMBERS)
                .put(name)
                .array();
    }

    private <T> T inside(RocksCall<T> call) {
        gate.enter();
        try {
            return call.run();
        } catch (RocksDBException e) {
            throw failures.of("store failed", e);
        } finally {
            gate.leave();
        }
    }

    private interface RocksCall<T> {
        T run() throws RocksDBException;
    }
}
