package dev.skein.server.runtime;

import dev.skein.core.Ticks;
import dev.skein.server.runtime.loop.Loop;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process's own threads for work that belongs to no client: one for timed work, at most two for dumps. */
public final class House implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(House.class);

    private static final int DUMP_THREADS = 2;
    private static final int DUMPS_WAITING_MAX = 16;

    private final ScheduledExecutorService timed;
    private final ThreadPoolExecutor dumps;

    public House(String node) {
        timed = Executors.newSingleThreadScheduledExecutor(EventLoops.named("skein-house-" + node));
        dumps = new ThreadPoolExecutor(
                DUMP_THREADS,
                DUMP_THREADS,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(DUMPS_WAITING_MAX),
                EventLoops.named("skein-admin-" + node));
        dumps.allowCoreThreadTimeOut(true);
    }

    /** Never block it. */
    public ScheduledExecutorService timed() {
        return timed;
    }

    /** May be blocked; refuses what it can't hold. */
    public ExecutorService dumps() {
        return dumps;
    }

    /** Runs a task again and again; one failure doesn't end it. */
    public void every(long millis, Runnable task) {
        Ticks.repeat(timed, 0, millis, () -> guarded(task));
    }

    @Override
    public void close() {
        timed.shutdownNow();
        dumps.shutdownNow();
    }

    /** Runs a task once on the timed thread. */
    public Loop.Timer schedule(long delayMillis, Runnable task) {
        Future<?> scheduled = timed.schedule(() -> guarded(task), delayMillis, TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            log.error("a timed task failed; it will run again", failure);
        }
    }
}
