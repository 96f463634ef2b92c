package dev.skein.replication.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Full compactions, which free deleted rows without waiting for more writes. Compacting the table files also shows
 * which blobs are garbage; rewriting the {@link BlobFiles} is a second, more costly step. The caller keeps the database
 * open, and runs one compaction at a time.
 */
final class StoreCompaction {

    /** A smaller store is not worth a compaction. */
    private static final long BYTES_MIN = 256 << 10;

    private static final double LIVE_SHARE_MAX = 0.6;

    /** The live share is estimated again once the deletions have changed by one part in this many. */
    private static final int RESAMPLE_RATIO = 32;

    private final RocksDB db;
    private final BlobFiles blobs;

    /** The compaction under way, so that closing can cancel it. */
    private final List<CompactRangeOptions> running = Collections.synchronizedList(new ArrayList<>());

    private volatile boolean droppedShard;
    private volatile boolean cancelled;
    private volatile @Nullable Sample sample;

    /** @param bytes that it would write, about */
    record Plan(long bytes, boolean rewritesBlobs) {}

    private record Sample(long deletions, double liveShare) {}

    StoreCompaction(RocksDB db, BlobFiles blobs) {
        this.db = db;
        this.blobs = blobs;
    }

    /** A range of rows was deleted, which the counts of the table files do not show. */
    void shardDropped() {
        droppedShard = true;
        sample = null;
    }

    /** The compaction that is worth its cost now, given the number and size of the cached heads. */
    Optional<Plan> due(long heads, long headBytes) throws RocksDBException {
        BlobFiles.Usage usage = blobs.usage();
        long tableBytes = 0;
        long rows = 0;
        long deletions = 0;
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            tableBytes += file.size();
            rows += file.numEntries();
            deletions += file.numDeletions();
        }
        long bytes = tableBytes + usage.bytes();
        if (bytes < BYTES_MIN) {
            return Optional.empty();
        }
        // Heads are many small rows that stay. Counting them would hide the deletion of far larger rows.
        if (2 * headBytes < bytes) {
            rows = Math.max(deletions + 1, rows - heads);
        }
        // A deletion is a row itself, and makes one more useless.
        if (droppedShard || 3 * deletions >= rows) {
            // A sample of the table files says nothing about blobs, and beside many of those the compaction is cheap.
            if (usage.bytes() > 2 * tableBytes) {
                return Optional.of(new Plan(tableBytes, false));
            }
            double liveShare = liveShare(deletions);
            if (droppedShard || liveShare <= LIVE_SHARE_MAX) {
                return Optional.of(new Plan((long) (tableBytes * liveShare), false));
            }
        }
        return usage.needsRewrite(tableBytes)
                ? Optional.of(new Plan(tableBytes + usage.liveBytes(), true))
                : Optional.empty();
    }

    /** Counts alone mislead: a deletion may be of a small row, or of one that an earlier compaction has dropped. */
    private double liveShare(long deletions) throws RocksDBException {
        Sample known = sample;
        if (known == null || Math.abs(deletions - known.deletions) > known.deletions / RESAMPLE_RATIO) {
            known = new Sample(deletions, new LiveShare(db, blobs.usage().files() > 0).estimate());
            sample = known;
        }
        return known.liveShare;
    }

    /** Blocks until it is done or cancelled. */
    void run(boolean rewritesBlobs) throws RocksDBException {
        droppedShard = false;
        sample = null;
        if (!rewritesBlobs || blobs.usage().files() == 0) {
            compactTables();
            return;
        }
        try {
            blobs.setRewriting(true);
            compactTables();
        } finally {
            blobs.setRewriting(false);
        }
    }

    /** Ends the present compaction and all later ones. Any thread. */
    void cancel() {
        cancelled = true;
        running.forEach(compaction -> compaction.setCanceled(true));
    }

    private void compactTables() throws RocksDBException {
        try (CompactRangeOptions all = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
            running.add(all);
            try {
                db.compactRange(db.getDefaultColumnFamily(), null, null, all.setCanceled(cancelled));
            } finally {
                running.remove(all);
            }
        }
    }
}
