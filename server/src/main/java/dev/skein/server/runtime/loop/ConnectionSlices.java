package dev.skein.server.runtime.loop;

import dev.skein.core.TimeSource;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the work of connections whose user is not known, on one event loop. A connection that has used little time
 * lately runs at once. The others share a single time slice, the lightest first, so together they delay the loop no
 * more than one user does. Owned by the loop.
 *
 * <p>Usage decays exponentially. It is kept as the instant at which it will have fallen to {@link #FREE_NANOS}, so the
 * order of waiting connections does not change with time, and a heavy one does not starve.
 */
public final class ConnectionSlices {

    /** Recent usage up to which a connection does not wait. */
    static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The time in which usage falls by a factor of e. */
    private static final long DECAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A new connection starts as one that has been idle for this long. */
    private static final long IDLE_NANOS = 20 * DECAY_NANOS;

    private final Executor sharedSlice;
    private final TimeSource time;
    private final Queue<Account> heavy = new PriorityQueue<>((a, b) -> Long.signum(a.freeAtNanos - b.freeAtNanos));

    /** The work and the usage of one connection. The caller bounds how much may wait. */
    public final class Account {
        private final Queue<Runnable> waiting = new ArrayDeque<>(1);
        private long freeAtNanos = time.nanoTime() - IDLE_NANOS;
        private boolean active;
        private boolean exempt;

        private Account() {}

        /** Runs the work after the connection's earlier work. It may call this method again. */
        public void run(Runnable work) {
            waiting.add(work);
            if (!active) {
                active = true;
                serve();
            }
        }

        /** Work of an exempt connection does not wait. Its usage still counts afterwards. */
        public void exempt(boolean wanted) {
            exempt = wanted;
        }

        private void serve() {
            while (!waiting.isEmpty() && (exempt || freeAtNanos - time.nanoTime() <= 0)) {
                runNext();
            }
            active = !waiting.isEmpty();
            if (active) {
                heavy.add(this);
                sharedSlice.execute(ConnectionSlices.this::serveLightest);
            }
        }

        private void runNext() {
            long start = time.nanoTime();
            IoLoop.guarded(waiting.remove());
            long end = time.nanoTime();
            double usage = Math.exp((double) (freeAtNanos - end) / DECAY_NANOS) + (double) (end - start) / FREE_NANOS;
            freeAtNanos = end + (long) Math.max(-IDLE_NANOS, DECAY_NANOS * Math.log(usage));
        }
    }

    /** @param sharedSlice runs work in the time slice of one user, without recursion */
    public ConnectionSlices(Executor sharedSlice, TimeSource time) {
        this.sharedSlice = sharedSlice;
        this.time = time;
    }

    public Account open() {
        return new Account();
    }

    private void serveLightest() {
        Account lightest = heavy.remove();
        lightest.runNext();
        lightest.serve();
    }
}
