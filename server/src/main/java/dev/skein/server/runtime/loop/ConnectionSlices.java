package dev.skein.server.runtime.loop;

import dev.skein.core.TimeSource;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the work of connections whose user is not known, on one event loop. They share a single time slice, so
 * together they delay the loop no more than one user does. The one that has used least lately goes first. Owned by the
 * loop.
 *
 * <p>Usage decays exponentially. It is kept as the instant at which it will have fallen to one nanosecond, so the order
 * of waiting connections does not change with time, and a heavy one does not starve.
 */
public final class ConnectionSlices {

    /** The time in which usage falls by a factor of e. */
    private static final double DECAY_NANOS = (double) TimeUnit.SECONDS.toNanos(1);

    private final Executor sharedSlice;
    private final TimeSource time;
    private final Queue<Account> ready = new PriorityQueue<>((a, b) -> Long.signum(a.idleAtNanos - b.idleAtNanos));

    /** The work and the usage of one connection. The caller bounds how much may wait. */
    public final class Account {
        private final Queue<Runnable> waiting = new ArrayDeque<>(1);
        private long idleAtNanos = time.nanoTime();
        private boolean active;

        private Account() {}

        /** Runs the work after the connection's earlier work. It may call this method again. */
        public void run(Runnable work) {
            waiting.add(work);
            if (!active) {
                enqueue();
            }
        }

        private void enqueue() {
            active = !waiting.isEmpty();
            if (active) {
                ready.add(this);
                sharedSlice.execute(() -> ready.remove().runNext());
            }
        }

        private void runNext() {
            long start = time.nanoTime();
            IoLoop.guarded(waiting.remove());
            long end = time.nanoTime();
            double usageNanos = Math.exp((double) (idleAtNanos - end) / DECAY_NANOS) + (double) (end - start);
            idleAtNanos = end + (long) (DECAY_NANOS * Math.log(Math.max(1, usageNanos)));
            enqueue();
        }
    }

    /** @param sharedSlice runs work in the time slice of one user, without recursion */
    ConnectionSlices(Executor sharedSlice, TimeSource time) {
        this.sharedSlice = sharedSlice;
        this.time = time;
    }

    Account open() {
        return new Account();
    }
}
