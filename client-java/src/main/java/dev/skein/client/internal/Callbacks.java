package dev.skein.client.internal;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the application's code runs: its own executor, or two threads of the client for its listeners and two for all else. A listener may
 * wait, also for a publish; were futures completed by the same threads, two such listeners would wait for ever.
 */
final class Callbacks implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final int THREADS = 2;
    private static final long CLOSE_MILLIS_MAX = 1_000;

    private final Executor executor;
    private final Runnable stop;

    private Callbacks(Executor executor, Runnable stop) {
        this.executor = executor;
        this.stop = stop;
    }

    static Callbacks on(Executor applications) {
        return new Callbacks(applications, () -> {});
    }

    /** Two threads of this name. */
    static Callbacks ownThreads(String name) {
        AtomicInteger count = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
            Thread made = new Thread(task, name + "-" + count.incrementAndGet());
            made.setDaemon(true);
            return made;
        });
        return new Callbacks(threads, () -> stop(threads));
    }

    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RuntimeException rejected) {
            // Somebody may wait for what it tells.
            LOG.debug("The callback executor rejected a task; running it on the common pool", rejected);
            ForkJoinPool.commonPool().execute(task);
        }
    }

    /** Lets what is queued run, for a moment. */
    void close() {
        stop.run();
    }

    private static void stop(ExecutorService threads) {
        threads.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
}
