package dev.skein.replication.store;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Estimates the share of a database's table files that a full compaction would keep. It reads the live rows of evenly
 * spaced key ranges, 4 MiB in all, and compares their size with that of all rows before compression.
 *
 * @param hasBlobs whether large values are in {@link BlobFiles}
 */
record LiveShare(RocksDB db, boolean hasBlobs) {

    private static final int SAMPLES = 32;
    private static final long SAMPLE_BYTES = 128 << 10;

    /** Keys are searched as numbers of this length. */
    private static final int KEY_BYTES = 48;

    /** RocksDB counts the sequence number as part of a key. */
    private static final int ROW_OVERHEAD_BYTES = 8;

    private static final BigInteger END =
            BigInteger.ONE.shiftLeft(Byte.SIZE * KEY_BYTES).subtract(BigInteger.ONE);

    /** From 0 to 1. */
    double estimate() throws RocksDBException {
        long total = bytesBefore(END);
        long uncompressed = uncompressedBytes();
        if (total <= SAMPLES * SAMPLE_BYTES) {
            return share((double) liveBytes(BigInteger.ZERO, END), uncompressed);
        }
        long live = 0;
        long stored = 0;
        for (int i = 0; i < SAMPLES; i++) {
            BigInteger from = keyAt(total / SAMPLES * i);
            long start = bytesBefore(from);
            BigInteger to = keyAt(start + SAMPLE_BYTES).max(from);
            live += liveBytes(from, to);
            stored += bytesBefore(to) - start;
        }
        return stored <= 0 ? 1 : share((double) live / stored * total, uncompressed);
    }

    private long uncompressedBytes() throws RocksDBException {
        Map<String, String> tables = db.getMapProperty("rocksdb.aggregated-table-properties");
        return Long.parseLong(tables.get("raw_key_size")) + Long.parseLong(tables.get("raw_value_size"));
    }

    private static double share(double live, long all) {
        return all <= 0 ? 1 : Math.min(1, live / all);
    }

    /** A key with at most that many bytes before it, and not many fewer. */
    private BigInteger keyAt(long bytes) {
        BigInteger key = BigInteger.ZERO;
        long before = 0;
        for (int bit = END.bitLength() - 1; bit >= 0 && bytes - before > SAMPLE_BYTES / 8; bit--) {
            long more = bytesBefore(key.setBit(bit));
            if (more <= bytes) {
                key = key.setBit(bit);
                before = more;
            }
        }
        return key;
    }

    private long bytesBefore(BigInteger key) {
        try (Slice from = slice(BigInteger.ZERO);
                Slice to = slice(key)) {
            return db.getApproximateSizes(List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    private long liveBytes(BigInteger from, BigInteger to) throws RocksDBException {
        try (Slice lower = slice(from);
                Slice upper = slice(to);
                ReadOptions reads = new ReadOptions()
                        .setFillCache(false)
                        .setIterateLowerBound(lower)
                        .setIterateUpperBound(upper);
                RocksIterator rows = db.newIterator(reads)) {
            long bytes = 0;

            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                bytes += rows.key().length + stored(rows.value()) + ROW_OVERHEAD_BYTES;
            }
            rows.status();
            return bytes;
        }
    }

    private int stored(byte[] value) {
        return hasBlobs && value.length >= BlobFiles.VALUE_BYTES_MIN ? BlobFiles.REFERENCE_BYTES : value.length;
    }

    private static Slice slice(BigInteger key) {
        return new Slice(Arrays.copyOfRange(key.setBit(END.bitLength()).toByteArray(), 1, 1 + KEY_BYTES));
    }
}
