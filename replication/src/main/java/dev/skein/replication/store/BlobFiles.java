package dev.skein.replication.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * RocksDB's files for large values. Entry rows, index segments, blocks of ids and the head journal are most of a busy
 * store's bytes, and are written once. A flush puts them into a blob file, and compactions then move only their keys.
 * RocksDB deletes a file once compactions have dropped all its keys. The caller keeps the database open.
 */
record BlobFiles(RocksDB db) {

    /** A smaller value shares a cached block with its neighbours. A blob always costs a read of its own. */
    static final int VALUE_BYTES_MIN = 1 << 10;

    /** What a table file holds in place of a blob, about. */
    static final int REFERENCE_BYTES = 12;

    private static final long FILE_BYTES = 64L << 20;

    /** Above this share of garbage, a rewrite copies at most two bytes for every three that it frees. */
    private static final double GARBAGE_SHARE_MAX = 0.6;

    /** Each flush of a quiet node can leave a file far below this size, which still takes a descriptor. */
    private static final long SMALL_FILE_BYTES = 1 << 20;
    /** More small files are merged whatever the size of the table files. */
    private static final int SMALL_FILES_MAX = 256;
    /** More are merged if that writes less than one small file for each of them, including the table files. */
    private static final int CHEAP_FILES_MAX = 16;

    /** A scrub holds its iterator, which keeps replaced files on disk, for this many bytes. */
    static final long VERIFIED_BYTES = 1 << 20;

    private static final Pattern FAILED_OPEN = Pattern.compile("While open a file for random read: (.+\\.blob): ");

    /** @param garbageBytes of the blobs whose keys compactions have dropped */
    record Usage(long files, long bytes, long garbageBytes) {

        long liveBytes() {
            return bytes - garbageBytes;
        }

        /** A rewrite copies the table files too. */
        boolean needsRewrite(long tableBytes) {
            return garbageBytes > GARBAGE_SHARE_MAX * (bytes + tableBytes)
                    || (files > SMALL_FILES_MAX && liveBytes() < files * SMALL_FILE_BYTES)
                    || (files > CHEAP_FILES_MAX && liveBytes() + tableBytes < files * SMALL_FILE_BYTES);
        }
    }

    /** Whether a read failed because its blob file is gone. The Java API has no status code for that. */
    static boolean isMissing(RocksDBException failure) {
        Matcher opening = FAILED_OPEN.matcher(String.valueOf(failure.getMessage()));
        return opening.find() && Files.notExists(Path.of(opening.group(1)));
    }

    Usage usage() throws RocksDBException {
        return new Usage(
                db.getLongProperty("rocksdb.num-blob-files"),
                db.getLongProperty("rocksdb.live-blob-file-size"),
                db.getLongProperty("rocksdb.live-blob-file-garbage-size"));
    }

    /** Holds until the database is closed. Reading blobs needs no option. */
    void enable() throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobFiles(true)
                .setMinBlobSize(VALUE_BYTES_MIN)
                .setBlobFileSize(FILE_BYTES)
                .build());
    }

    /** Whether compactions copy every blob that they keep to a new file. The Java API has no such option per call. */
    void setRewriting(boolean rewriting) throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobGarbageCollection(rewriting)
                .setBlobGarbageCollectionAgeCutoff(1)
                .build());
    }

    /**
     * Verifies the checksums of live blobs, by reading {@link #VERIFIED_BYTES} of rows from a key on.
     *
     * @return the key at which to continue; empty at the end
     */
    Optional<byte[]> verifyFrom(byte[] key) throws RocksDBException {
        try (ReadOptions uncached = new ReadOptions().setFillCache(false);
                RocksIterator rows = db.newIterator(uncached)) {
            long bytes = 0;
            for (rows.seek(key); rows.isValid() && bytes < VERIFIED_BYTES; rows.next()) {
                bytes += REFERENCE_BYTES + rows.value().length;
            }
            rows.status();
            return rows.isValid() ? Optional.of(rows.key()) : Optional.empty();
        }
    }
}
