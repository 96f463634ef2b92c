package dev.skein.replication.store;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Estimates the share of a database's table files that a full compaction would keep. It reads the live rows of evenly
 * spaced key ranges, 4 MiB in all, and compares their size with what the ranges take on disk.
 *
 * @param hasBlobs whether large values are in {@link BlobFiles}
 */
record LiveShare(RocksDB db, boolean hasBlobs) {

    private static final int SAMPLES = 32;
    private static final long SAMPLE_BYTES = 128 << 10;

    /** Keys are searched as numbers of this length. */
    private static final int KEY_BYTES = 48;

    /** A stored row has a sequence number and three lengths. */
    private static final int ROW_OVERHEAD_BYTES = 11;

    private static final BigInteger END =
            BigInteger.ONE.shiftLeft(Byte.SIZE * KEY_BYTES).subtract(BigInteger.ONE);

    /** From 0 to 1. */
    double estimate() throws RocksDBException {
        long total = bytesBefore(END);
        if (total <= SAMPLES * SAMPLE_BYTES) {
            return share(liveBytes(BigInteger.ZERO, END), total);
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
        return share(live, stored);
    }

    private static double share(long live, long stored) {
        return stored <= 0 ? 1 : Math.min(1, (double) live / stored);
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
            byte[] previous = {};
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                // A table file leaves out what a key shares with the one before.
                bytes += key.length - Arrays.mismatch(previous, key) + stored(rows.value()) + ROW_OVERHEAD_BYTES;
                previous = key;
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
