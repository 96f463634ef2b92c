package dev.skein.replication.nodelog.segmented;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.NodeLogFailedException;
import dev.skein.replication.nodelog.index.IndexRebuild;
import dev.skein.replication.nodelog.index.LogIndex;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The log's slow chores, on one thread: the index is made durable or rebuilt, retention is written down,
 * segments are reclaimed. It
 * stops by itself when the log has failed.
 */
final class LogMaintenance {

    private final NodeLogConfig config;
    private final LogWriter writer;
    private final LogIndex index;
    private final IndexRebuild rebuild;
    private final Reclaimer reclaimer;
    private final Collection<SegmentedGroupLog> groups;
    private final ScheduledExecutorService thread;

    LogMaintenance(
            NodeLogConfig config,
            LogWriter writer,
            LogIndex index,
            IndexRebuild rebuild,
            Reclaimer reclaimer,
            Collection<SegmentedGroupLog> groups) {
        this.config = config;
        this.writer = writer;
        this.index = index;
        this.rebuild = rebuild;
        this.reclaimer = reclaimer;
        this.groups = groups;
        this.thread = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                .setNameFormat("nodelog-maintenance")
                .setDaemon(true)
                .build());
    }

    void start() {
        long reclaimMillis = config.reclaimInterval().toMillis();
        thread.scheduleWithFixedDelay(() -> turn(this::reclaim), reclaimMillis, reclaimMillis, TimeUnit.MILLISECONDS);
    }

    private void turn(Runnable chore) {
        try {
            chore.run();
        } catch (NodeLogFailedException stopped) {
            // Whoever failed has logged it; without the log there are no more chores.
            throw stopped;
        } catch (RuntimeException broken) {
            writer.abort(broken);
        }
    }

    /** Writes retention down and takes one turn of reclaiming. */
    synchronized void reclaim() {
        try {
            if (index.database.isCorrupt()) {
                rebuild.run(thread::isShutdown);
                return;
            }
            index.persist();
            groups.forEach(group -> group.writeRetention(thread::isShutdown));
            reclaimer.run();
        } catch (NodeLogDamagedException damaged) {
            // The next turn rebuilds a corrupt index.
            if (!damaged.isInIndex()) {
                throw damaged;
            }
        } catch (IOException failure) {
            writer.abort(failure);
        }
    }

    /** Writes retention down and deletes the segments without live records; copies nothing. */
    synchronized void release() throws IOException {
        groups.forEach(group -> group.writeRetention(thread::isShutdown));
        reclaimer.removeDead();
    }

    /** Ends the thread; a turn under way is finished first. */
    void stop() {
        thread.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(thread);
    }
}
