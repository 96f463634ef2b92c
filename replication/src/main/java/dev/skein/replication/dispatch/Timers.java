package dev.skein.replication.dispatch;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** Tasks that are due at a time of the dispatcher's clock. Tasks of equal times run in the order of the calls. */
final class Timers {

    /** Bounds a turn, because a task may read from the disk. */
    private static final int TASKS_PER_TURN_MAX = 256;

    record Timer(Timers owner, long dueNanos, long order, Runnable task) {
        void cancel() {
            owner.timers.remove(this);
        }
    }

    private final TreeSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::order));

    private final LongSupplier clock;
    private long added;

    Timers(LongSupplier clock) {
        this.clock = clock;
    }

    Timer after(long nanos, Runnable task) {
        Timer timer = new Timer(this, clock.getAsLong() + nanos, added++, task);
        timers.add(timer);
        return timer;
    }

    void runDue() {
        for (int i = 0; i < TASKS_PER_TURN_MAX && nextNanos() <= clock.getAsLong(); i++) {
            Timer due = timers.first();
            due.cancel();
            due.task().run();
        }
    }

    long nextNanos() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().dueNanos();
    }
}
