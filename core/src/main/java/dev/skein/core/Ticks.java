package dev.skein.core;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Repeats tasks at the multiples of their periods, so that tasks of one thread share a wake-up. On an idle node a
 * wake-up costs more than most periodic tasks do.
 */
public final class Ticks {

    /** Each process has its own phase, so that nodes that start together on a machine are not all busy at once. */
    private static final long ORIGIN_NANOS =
            System.nanoTime() - ThreadLocalRandom.current().nextLong(TimeUnit.SECONDS.toNanos(1));

    private Ticks() {}

    /**
     * Runs a task until it throws or the executor shuts down. Missed runs are skipped, and the pause between two runs
     * is at least half a period.
     */
    public static void repeat(ScheduledExecutorService executor, long firstMillis, long periodMillis, Runnable task) {
        Checks.check(periodMillis > 0, "periodMillis", periodMillis, "positive");
        Runnable run = new Repeated(executor, TimeUnit.MILLISECONDS.toNanos(periodMillis), task);
        executor.schedule(run, firstMillis, TimeUnit.MILLISECONDS);
    }

    /** The clock whose multiples count. */
    public static long nanos() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    /** The time until the next multiple of a period. */
    public static long untilNextNanos(long periodNanos, long nowNanos) {
        return periodNanos - Math.floorMod(nowNanos, periodNanos);
    }

    static long pauseNanos(long periodNanos, long nowNanos) {
        return periodNanos / 2 + untilNextNanos(periodNanos, nowNanos + periodNanos / 2);
    }

    private record Repeated(ScheduledExecutorService executor, long periodNanos, Runnable task) implements Runnable {

        @Override
        public void run() {
            if (executor.isShutdown()) {
                return;
            }
            task.run();
            try {
                executor.schedule(this, pauseNanos(periodNanos, nanos()), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException shutDown) {
                // That was the last run.
            }
        }
    }
}
