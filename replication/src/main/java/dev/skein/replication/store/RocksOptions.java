package dev.skein.replication.store;

import com.google.common.math.IntMath;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteOptions;

/**
 * How RocksDB is set up: small, however large the store grows. Two write buffers, one block cache that also holds indexes and filters, and what open table
 * files need: about 50 MiB beside a heap of 768.
 */
final class RocksOptions implements AutoCloseable {

    /**
     * More lets more rows die in memory before they are ever written; but what is in memory only is replayed from the log after a crash. Rows come in the order of their keys: in any
     * other, a buffer that doesn't stay in the processor's caches is slow to insert into.
     */
    private static final long WRITE_BUFFER_BYTES =
            Longs.constrainToRange(Runtime.getRuntime().maxMemory() / 96, 8L << 20, 64L << 20);

    /** More saves disk reads for history, dedup of old ids and cold channels. Outside the heap, but sized by it, as all else of a node is. */
    static final long BLOCK_CACHE_BYTES =
            Math.max(8L << 20, Runtime.getRuntime().maxMemory() / 24);

    static final long SMALL_BLOCK_CACHE_BYTES = 4L << 20;

    /** Of the block cache: what rows can't take from indexes and filters, which every read needs. */
    private static final double INDEX_SHARE = 0.8;

    /** Caches have about a part per core, from 4 to 16.
     * With the 64 that RocksDB makes of the open files, some push each other out long before the limit is reached. */
    private static final int CACHE_SHARD_BITS =
            IntMath.log2(Ints.constrainToRange(Runtime.getRuntime().availableProcessors(), 4, 16), RoundingMode.FLOOR);

    /**
     * The fewest sorted runs that are merged: the more, the less often a row is written again, and the more runs a read
     * looks through. A merge also takes the next older run whenever that is no larger than all that it has so far, so
     * both costs grow with the logarithm of the store.
     */
    private static final int RUNS_MERGED = 6;

    /** Above this RocksDB merges the newest runs whatever their sizes, and so the same rows after each flush. */
    static final int RUNS_MAX = 24;

    /** Of a write buffer: a Bloom filter that spares most lookups the search through it. */
    private static final double WRITE_BUFFER_FILTER_SHARE = 0.02;

    private static final long TABLE_FILE_BYTES = 32L << 20;

    /** All of a store of up to 32 GiB. Opening one costs as much as many reads. */
    private static final int OPEN_FILES_MAX = 1_024;

    /**
     * A quarter flush, the others compact; RocksDB uses more than one only when sorted runs pile up. Merging the
     * largest runs takes time in proportion to the store, and writes would stall if small merges had to wait for it.
     */
    private static final int BACKGROUND_JOBS = Math.max(4, Runtime.getRuntime().availableProcessors() / 2);

    /** With fewer cores, writers rarely meet, and each row would pay for an atomic insertion. */
    private static final int PARALLEL_WRITES_CORES = 8;

    /**
     * The manifest grows with every flush and compaction, and a start replays it. RocksDB rewrites it at this size, or
     * at six times that of its last rewrite if that is more. The default is 1 GiB.
     */
    static final long MANIFEST_BYTES = 1L << 20;

    private static final int BLOOM_BITS = 10;

    final Options options;
    final WriteOptions writes;
    final ReadOptions reads;
    private final BloomFilter bloom;

    /** Native objects, last made first: RocksDB wants them to outlive what uses them. */
    private final Deque<AutoCloseable> natives = new ArrayDeque<>();

    RocksOptions(long blockCacheBytes) {
        bloom = keep(new BloomFilter(BLOOM_BITS, false));
        BlockBasedTableConfig table =
                tables().setBlockCache(keep(new LRUCache(blockCacheBytes, CACHE_SHARD_BITS, false, INDEX_SHARE)));
        options = new Options(keep(new DBOptions()), keep(merging()));
        keep(options);
        options.setCreateIfMissing(true)
                .setParanoidChecks(true)
                .setTableFormatConfig(table)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMaxWriteBufferNumber(2)
                .setMemtablePrefixBloomSizeRatio(WRITE_BUFFER_FILTER_SHARE)
                .setMemtableWholeKeyFiltering(true)
                .setArenaBlockSize(WRITE_BUFFER_BYTES / 64)
                .setTargetFileSizeBase(TABLE_FILE_BYTES)
                .setMaxBytesForLevelBase(4 * WRITE_BUFFER_BYTES)
                .setAllowConcurrentMemtableWrite(Runtime.getRuntime().availableProcessors() >= PARALLEL_WRITES_CORES)
                // Writers that wait for their turn spin by default, on cores that have other work.
                .setEnableWriteThreadAdaptiveYield(false)
                // With changes, each message has a row, and LZ4 leaves two fifths of those. Blobs are not compressed.
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setLevelZeroFileNumCompactionTrigger(RUNS_MERGED)
                .setLevelZeroSlowdownWritesTrigger(3 * RUNS_MAX)
                .setLevelZeroStopWritesTrigger(5 * RUNS_MAX)
                // The index is written far more than it is read: fewer times over, at the price of room on disk.
                .setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                // RocksDB does not read ahead in blob files, so scans need the kernel's readahead.
                .setAdviseRandomOnOpen(false)
                .setMaxOpenFiles(OPEN_FILES_MAX)
                .setTableCacheNumshardbits(CACHE_SHARD_BITS)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setStatsDumpPeriodSec(0);
        writes = keep(new WriteOptions().setDisableWAL(true));
        reads = keep(new ReadOptions());
    }

    /** The Java API has no setter for {@code max_read_amp}. */
    private static ColumnFamilyOptions merging() {
        Properties text = new Properties();
        text.setProperty(
                "compaction_options_universal", "{min_merge_width=" + RUNS_MERGED + ";max_read_amp=" + RUNS_MAX + "}");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(text), text::toString);
    }

    /** How table files are made. Index and filter are partitioned: a read that doesn't find them in the cache fetches 4 KiB of each, and not all. */
    BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setFilterPolicy(bloom)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    @Override
    public void close() {
        while (!natives.isEmpty()) {
            closeQuietly(natives.pop());
        }
    }

    private <T extends AutoCloseable> T keep(T made) {
        natives.push(made);
        return made;
    }

    private static void closeQuietly(AutoCloseable made) {
        try {
            made.close();
        } catch (Exception impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
