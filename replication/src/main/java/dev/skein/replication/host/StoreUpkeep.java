package dev.skein.replication.host;

import dev.skein.core.TimeSource;
import dev.skein.replication.disk.DiskWatch;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import dev.skein.replication.store.RocksStore;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the store so that a crash leaves little of the log to apply again, and compacts it when retention has
 * deleted much of it. RocksDB would do either only after more writes. Also tells the disk watch how much
 * free space that takes. Runs once a second on the store thread.
 */
final class StoreUpkeep implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);

    /** Bytes of log after which the store is flushed. */
    private static final long FLUSH_LOG_BYTES = 32 << 20;

    /** Each is followed by a pause of so many times its duration. */
    private static final int FLUSH_REST = 30;

    private static final int COMPACTION_REST = 10;

    /**
     * A crash discards the running compactions, and the largest reads the whole store. They wait this long after a start,
     * so that elections, replay and reconnecting clients have the disk and the processors.
     */
    private static final Duration START_PAUSE = Duration.ofSeconds(30);

    private final NodeStore store;
    private final SegmentedNodeLog log;
    private final LongSupplier snapshotBytesMax;
    private final DiskWatch disk;
    private final TimeSource time;

    private long flushedLogBytes;
    private long flushAgainNanos;
    private long compactAgainNanos;
    private boolean paused = true;

    StoreUpkeep(NodeStore store, SegmentedNodeLog log, LongSupplier snapshotBytesMax, DiskWatch disk, TimeSource time) {
        this.store = store;
        this.log = log;
        this.snapshotBytesMax = snapshotBytesMax;
        this.disk = disk;
        this.time = time;
        this.flushAgainNanos = time.nanoTime();
        this.compactAgainNanos = flushAgainNanos + START_PAUSE.toNanos();
    }

    @Override
    public void run() {
        try {
            RocksStore present = store.present();
            if (paused && (time.nanoTime() - compactAgainNanos >= 0 || present.hasCompactionBacklog())) {
                present.resumeCompactions();
                paused = false;
            }
            disk.reserve(present.bytesOnDisk()
                    + log.indexBytesOnDisk()
                    + (1L + NodeThreads.STORAGE_THREADS) * snapshotBytesMax.getAsLong());
            present.shrinkCaches();
            present.enableBlobs();
            long written = log.bytesWritten();
            if (written - flushedLogBytes >= FLUSH_LOG_BYTES && time.nanoTime() - flushAgainNanos >= 0) {
                flushAgainNanos = restAfter(present::flush, FLUSH_REST);
                flushedLogBytes = written;
            }
            store.rewrites().serve(present, disk::hasRoomToMakeRoom);
            boolean due = !disk.hasRoom() || time.nanoTime() - compactAgainNanos >= 0;
            if (due && present.compactedBytes().stream().anyMatch(disk::hasRoomToMakeRoom)) {
                compactAgainNanos = restAfter(present::reclaim, COMPACTION_REST);
            }
            if (disk.hasRoomToMakeRoom(log.indexBytesOnDisk())) {
                log.compactIndex();
            }
        } catch (RuntimeException failed) {
            // Whoever uses the store next meets the same failure and acts on it.
            LOG.warn("store: not flushed or compacted: {}", failed.getMessage());
        }
    }

    private long restAfter(Runnable work, int factor) {
        long start = time.nanoTime();
        work.run();
        long end = time.nanoTime();
        return end + factor * (end - start);
    }
}
