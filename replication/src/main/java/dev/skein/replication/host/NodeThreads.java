package dev.skein.replication.host;

import dev.skein.core.Ticks;
import dev.skein.replication.catchup.Backfiller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that replication adds to JRaft's, the links' and the node log's.
 *
 * <ul>
 *   <li>{@code host} (1): control states, starting and stopping replicas, looking after them; may block for storage
 *   <li>{@code linger} (one per four cores): proposes what has gathered; never blocks
 *   <li>{@code snapshot}, {@code index} (as many): write snapshots and index segments; block for the disk
 *   <li>{@code fetch} (1): asks whether replicas that moved away can go; blocks for the network
 *   <li>{@code backfill} (up to 4): fetches older entries after a snapshot; blocks for the network and the rate limit
 *   <li>{@code store} (1): flushes and compacts the store; blocks for the disk
 *   <li>{@code scrub} (1): reads everything again, slowly; blocks for the disk and to rest
 *   <li>{@code mend} (1): mends what readers found damaged; blocks for the network
 *   <li>{@code balance} (1): measures replicas, and runs the balancer; blocks for the disk and the network
 *   <li>{@code join} (1): joining and registering; blocks for the network, idle afterwards
 *   <li>{@code recovery} (up to 1): coordinates a forced recovery; blocks for the network
 * </ul>
 */
final class NodeThreads implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    /** For each kind of background work that grows with the rate of messages. */
    static final int STORAGE_THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);

    final ScheduledExecutorService host;
    final ScheduledExecutorService linger;
    final ScheduledExecutorService store;
    final ScheduledExecutorService scrub;
    final ScheduledExecutorService mend;
    final ScheduledExecutorService balance;
    final ExecutorService snapshots;

    /** Seals and merges postings. */
    final ExecutorService index;

    final ExecutorService fetcher;
    final ExecutorService backfill;
    final ExecutorService joiner;
    final ExecutorService recovery;
    private final List<ExecutorService> all = new ArrayList<>();
    private volatile boolean closing;

    NodeThreads(String node) {
        host = scheduled(node, "host");
        linger = kept(Executors.newScheduledThreadPool(STORAGE_THREADS, named(node, "linger")));
        store = scheduled(node, "store");
        scrub = scheduled(node, "scrub");
        mend = scheduled(node, "mend");
        balance = scheduled(node, "balance");
        snapshots = pool(node, "snapshot", STORAGE_THREADS);
        index = pool(node, "index", STORAGE_THREADS);
        fetcher = single(node, "fetch");
        backfill = pool(node, "backfill", Backfiller.THREADS);
        joiner = single(node, "join");
        recovery = pool(node, "recovery", 1);
    }

    private ScheduledExecutorService scheduled(String node, String name) {
        return kept(Executors.newSingleThreadScheduledExecutor(named(node, name)));
    }

    private ExecutorService single(String node, String name) {
        return kept(Executors.newSingleThreadExecutor(named(node, name)));
    }

    /** The threads end when idle. Each replica queues at most as many tasks as there are threads. */
    private ExecutorService pool(String node, String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(node, name));
        pool.allowCoreThreadTimeOut(true);
        return kept(pool);
    }

    private <E extends ExecutorService> E kept(E executor) {
        all.add(executor);
        return executor;
    }

    private static ThreadFactory named(String node, String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            int restarts = count.getAndIncrement();
            Thread thread = new Thread(task, "skein-" + node + "-" + name + (restarts == 0 ? "" : "-" + restarts));
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Repeats a task on the host thread. A failure is logged with that text and does not end the repetition. */
    void repeat(long firstMillis, long pauseMillis, String failure, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                LOG.error(failure, failed);
            }
        };
        Ticks.repeat(host, firstMillis, pauseMillis, guarded);
    }

    /** Whether the node stops: whoever takes long gives up. */
    boolean isClosing() {
        return closing;
    }

    /**
     * Ends the host thread first, so that no replica starts while the others stop, and whoever reads stored files. Those are not
     * interrupted, because that would close the files for their owners too.
     */
    void stopHost() {
        closing = true;
        host.shutdownNow();
        store.shutdown();
        scrub.shutdown();
        mend.shutdown();
        balance.shutdown();
        try {
            host.awaitTermination(10, TimeUnit.SECONDS);
            scrub.awaitTermination(5, TimeUnit.SECONDS);
            balance.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        all.forEach(ExecutorService::shutdownNow);
        for (ExecutorService executor : all) {
            try {
                executor.awaitTermination(5, TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
