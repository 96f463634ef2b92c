package dev.skein.replication.nodelog.index;

import dev.skein.core.FileTree;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a corrupt log index while the log goes on. It replays the sealed segments into a new directory and swaps
 * that in. The pages on the heap stay valid: they hold every change since the last save, and no save happens while
 * the index is corrupt. Runs on the maintenance thread, so no segment is reclaimed meanwhile.
 */
public final class IndexRebuild {

    public static final String DIRECTORY = "index.new";

    private static final Logger LOG = LoggerFactory.getLogger(IndexRebuild.class);

    /** Maintenance turns to wait for the repair of a corrupt segment. */
    private static final int RETRY_TURNS = 10;

    private final NodeLogConfig config;
    private final StorageId storage;
    private final LogIndex live;
    private final IntConsumer onCorruptSegment;
    private int turnsToWait;

    public IndexRebuild(NodeLogConfig config, StorageId storage, LogIndex live, IntConsumer onCorruptSegment) {
        this.config = config.withIndexFromBytes(0);
        this.storage = storage;
        this.live = live;
        this.onCorruptSegment = onCorruptSegment;
    }

    /** One attempt, unless the last one failed a moment ago. */
    public void run(BooleanSupplier stopping) throws IOException {
        if (turnsToWait-- > 0) {
            return;
        }
        FileTree.delete(config.directory().resolve(DIRECTORY));
        try (LogIndex rebuilt = new LogIndex(config, storage, DIRECTORY)) {
            int newest = live.segments.newest().orElseThrow().number();
            live.segments.all().forEach(segment -> rebuilt.segments.add(segment.number(), segment.bytes()));
            if (!new Replay(storage, rebuilt).sealed(newest, stopping)) {
                return;
            }
            rebuilt.save(newest);
            rebuilt.persist();
        } catch (NodeLogDamagedException corrupt) {
            LOG.warn("log index: not rebuilt yet: {}", corrupt.getMessage());
            onCorruptSegment.accept(corrupt.segment());
            turnsToWait = RETRY_TURNS;
            return;
        }
        live.database.replaceWith(config.directory().resolve(DIRECTORY));
        LOG.info("log index: rebuilt");
        synchronized (this) {
            notifyAll();
        }
    }

    /** Waits until the index is not corrupt; returns whether it is so. */
    public synchronized boolean await(Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (live.database.isCorrupt() && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return !live.database.isCorrupt();
    }
}
