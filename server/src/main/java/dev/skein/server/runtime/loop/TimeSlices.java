package dev.skein.server.runtime.loop;

import dev.skein.core.TimeSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Round-robin scheduling of users' work on one event loop. Work runs at once until its user has used up a time slice.
 * The rest waits until the loop has read its sockets again, so others wait for one slice, however much that user has
 * sent. The callers bound how much may wait. Owned by the loop.
 */
public final class TimeSlices {

    static final long SLICE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    /** A slice is at least this part of the time since the last one, so that a busy loop starves nobody. */
    private static final int ROUND_PER_SLICE = 4;

    /** The share of all connections without a known user. Those of users are odd. */
    public static final long UNIDENTIFIED = 2;

    /** The share of all connections that carry several users' requests, as those of a proxy do. */
    public static final long POOLED = 4;

    private final Loop loop;
    private final TimeSource time;
    private final long exempt;
    private final ConnectionSlices connections;

    /** Those that have run in this round. */
    private final Map<Long, User> users = new HashMap<>();

    private long roundStartNanos;
    private long sliceNanos = SLICE_NANOS_MIN;

    /** Whether work waits for the next round. Otherwise rounds need no timer. */
    private boolean scheduled;

    private static final class User {
        final Queue<Runnable> waiting = new ArrayDeque<>(1);
        final boolean unlimited;
        long usedNanos;
        boolean running;

        User(boolean unlimited) {
            this.unlimited = unlimited;
        }
    }

    /** @param exempt the share whose work never waits */
    public TimeSlices(Loop loop, TimeSource time, long exempt) {
        this.exempt = exempt;
        this.loop = loop;
        this.time = time;
        connections = new ConnectionSlices((work, share) -> run(share, work), time);
        roundStartNanos = time.nanoTime();
    }

    /** For the work of an HTTP connection, whose user can change with each request. */
    public ConnectionSlices.Account openAccount() {
        return connections.open();
    }

    /** Runs the work after the user's earlier work. It may call this method again. */
    public void run(long share, Runnable work) {
        User present = users.get(share);
        boolean nested = present != null && present.running;
        // Work that overruns its slice must not end the round by its own length.
        long used = Math.max(SLICE_NANOS_MIN, present == null ? 0 : present.usedNanos);
        if (!scheduled && !nested && time.nanoTime() - roundStartNanos > ROUND_PER_SLICE * used) {
            beginRound(SLICE_NANOS_MIN);
        }
        User user = users.computeIfAbsent(share, first -> new User(share == exempt));
        user.waiting.add(work);
        if (!nested) {
            serve(user);
        }
    }

    private void beginRound(long slice) {
        roundStartNanos = time.nanoTime();
        sliceNanos = slice;
        users.values().removeIf(user -> user.waiting.isEmpty() && !user.running);
        users.values().forEach(user -> user.usedNanos = 0);
    }

    private void serve(User user) {
        user.running = true;
        while ((user.unlimited || user.usedNanos < sliceNanos) && !user.waiting.isEmpty()) {
            long start = time.nanoTime();
            IoLoop.guarded(user.waiting.remove());
            user.usedNanos += time.nanoTime() - start;
        }
        user.running = false;
        if (!user.waiting.isEmpty() && !scheduled) {
            scheduled = true;
            // Unlike a task, a timer runs only after the loop has polled its sockets.
            loop.schedule(0, this::nextRound);
        }
    }

    private void nextRound() {
        scheduled = false;
        beginRound(Math.max(SLICE_NANOS_MIN, (time.nanoTime() - roundStartNanos) / ROUND_PER_SLICE));
        List.copyOf(users.values()).forEach(this::serve);
        roundStartNanos = time.nanoTime();
    }
}
