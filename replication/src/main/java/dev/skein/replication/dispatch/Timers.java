package dev.skein.replication.dispatch;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;

/** Tasks that are due at a time of the dispatcher's clock. Tasks of equal times run in the order of the calls. */
final class Timers {

    /** Bounds a turn, because a task may read from the disk. */
    private static final int TASKS_PER_TURN_MAX = 256;

    private record Timer(long dueNanos, long order, Runnable task) {}

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::order));

    private final LongSupplier clock;
    private long added;

    Timers(LongSupplier clock) {
        this.clock = clock;
    }

    void after(long nanos, Runnable task) {
        timers.add(new Timer(clock.getAsLong() + nanos, added++, task));
    }

    void runDue() {
        for (int i = 0; i < TASKS_PER_TURN_MAX && nextNanos() <= clock.getAsLong(); i++) {
            timers.remove().task().run();
        }
    }

    long nextNanos() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.element().dueNanos();
    }
}
