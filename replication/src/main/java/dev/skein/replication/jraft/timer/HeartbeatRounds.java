package dev.skein.replication.jraft.timer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the heartbeats that are due at the same moment one after the other, with one timer for all. Thread-safe. */
final class HeartbeatRounds {

    private final ScheduledExecutorService timer;
    private final Executor thread;

    /** At most one task per replicator, by the time at which it is due. Guarded by the monitor. */
    private final Map<Long, List<Runnable>> rounds = new HashMap<>();

    HeartbeatRounds(ScheduledExecutorService timer, Executor thread) {
        this.timer = timer;
        this.thread = thread;
    }

    synchronized void add(Runnable heartbeat, long nowNanos, long delayNanos) {
        long dueNanos = nowNanos + delayNanos;
        List<Runnable> round = rounds.computeIfAbsent(dueNanos, due -> new ArrayList<>());
        if (round.isEmpty()) {
            timer.schedule(() -> thread.execute(() -> start(dueNanos)), delayNanos, TimeUnit.NANOSECONDS);
        }
        round.add(heartbeat);
    }

    /** Queues the whole round before any of it runs, so that whatever a heartbeat queues follows the round. */
    private void start(long dueNanos) {
        List<Runnable> round;
        synchronized (this) {
            round = rounds.remove(dueNanos);
        }
        if (round != null) {
            round.forEach(thread::execute);
        }
    }
}
