package dev.skein.server.runtime.loop;

import dev.skein.core.TimeSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Orders the connections that share a time slice on one event loop: the one that has used least lately goes first. All
 * connections whose user is not known have one slice together, so they delay the loop no more than one user does. Owned
 * by the loop.
 *
 * <p>Usage decays exponentially. It is kept as the instant at which it will have fallen to one nanosecond, so the order
 * of waiting connections does not change with time, and a heavy one does not starve.
 */
public final class ConnectionSlices {

    /** The time in which usage falls by a factor of e. */
    private static final double DECAY_NANOS = (double) TimeUnit.SECONDS.toNanos(1);

    private static final Comparator<Account> LIGHTEST_FIRST = (a, b) -> Long.signum(a.idleAtNanos - b.idleAtNanos);

    private final ObjLongConsumer<Runnable> slices;
    private final TimeSource time;

    /** By share. No queue is empty. */
    private final Map<Long, Queue<Account>> ready = new HashMap<>();

    private record Work(long share, Runnable task) {}

    /** The work and the usage of one connection. The caller bounds how much may wait. */
    public final class Account {
        private final Queue<Work> waiting = new ArrayDeque<>(1);
        private long idleAtNanos = time.nanoTime();
        private boolean active;

        private Account() {}

        /** Runs work in a share's slice, after the connection's earlier work. It may call this method again. */
        public void run(long share, Runnable work) {
            waiting.add(new Work(share, work));
            if (!active) {
                enqueue();
            }
        }

        private void enqueue() {
            active = !waiting.isEmpty();
            if (active) {
                long share = waiting.element().share;
                ready.computeIfAbsent(share, first -> new PriorityQueue<>(1, LIGHTEST_FIRST))
                        .add(this);
                slices.accept(() -> takeLightest(share).runNext(), share);
            }
        }

        private void runNext() {
            long start = time.nanoTime();
            IoLoop.guarded(waiting.remove().task);
            long end = time.nanoTime();
            double usageNanos = Math.exp((double) (idleAtNanos - end) / DECAY_NANOS) + (double) (end - start);
            idleAtNanos = end + (long) (DECAY_NANOS * Math.log(Math.max(1, usageNanos)));
            enqueue();
        }
    }

    /** @param slices runs work in the time slice of a share, without recursion */
    ConnectionSlices(ObjLongConsumer<Runnable> slices, TimeSource time) {
        this.slices = slices;
        this.time = time;
    }

    Account open() {
        return new Account();
    }

    private Account takeLightest(long share) {
        Queue<Account> accounts = Objects.requireNonNull(ready.get(share));
        Account lightest = accounts.remove();
        if (accounts.isEmpty()) {
            ready.remove(share);
        }
        return lightest;
    }
}
