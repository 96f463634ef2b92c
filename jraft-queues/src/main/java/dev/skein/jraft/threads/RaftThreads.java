package dev.skein.jraft.threads;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A few threads for the short steps of many Raft groups. Waking a thread up costs more than most steps, so what follows from a step runs on the
 * same thread after it, and another one is woken only when there is more to do than those awake can.
 *
 * <p>As many run at a time as there are processors. A step may have to wait, for a lock that is held while a vote is written, for a disk that stands still,
 * or for a snapshot to arrive; no other group may have to wait with it. So a thread that has been at one task for {@value #STUCK_MILLIS} ms no longer counts,
 * and another one takes its place, up to {@value #THREADS_MAX}.
 *
 * <p>The queue has no limit of its own: whoever fills it has at most one task waiting for each queue or lane, and those have limits.
 */
public final class RaftThreads implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(RaftThreads.class);

    static final long STUCK_MILLIS = 10;
    static final int THREADS_MAX = 256;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** JRaft's registries are the process's, and so are its threads. */
    private static final RaftThreads SHARED =
            new RaftThreads("raft", Math.max(2, Runtime.getRuntime().availableProcessors()));

    private static final RaftThreads HEARTBEATS = new RaftThreads("raft-heartbeat", 1);

    /** Sized for the disk and not by the processors, because a candidate syncs its vote on one of them. */
    private static final RaftThreads RESPONSES = new RaftThreads("raft-response", 8);

    private static final ThreadLocal<@Nullable Executor> DIVERTED = new ThreadLocal<>();

    private final String name;
    private final int enough;

    // Guarded by the monitor.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final ArrayDeque<Worker> resting = new ArrayDeque<>();
    private final List<Worker> awake = new ArrayList<>();
    private int started;

    RaftThreads(String name, int enough) {
        this.name = name;
        this.enough = enough;
    }

    /** Those of the process. */
    public static RaftThreads shared() {
        return SHARED;
    }

    /** Those that send heartbeats, which must not queue behind anything: one, and more while some wait for a group's lock. */
    public static RaftThreads heartbeats() {
        return HEARTBEATS;
    }

    /** Those for responses to votes, reads and snapshots, so that elections do not delay other groups' steps. */
    public static RaftThreads responses() {
        return RESPONSES;
    }

    /** Queues a step of one group: on the {@link #shared} threads, unless the caller is inside {@link #divert}. */
    public static void step(Runnable step) {
        Executor elsewhere = DIVERTED.get();
        (elsewhere == null ? SHARED : elsewhere).execute(step);
    }

    /** Runs an action, and gives each {@link #step} that it queues to another executor; with null, to none. */
    public static void divert(@Nullable Executor steps, Runnable action) {
        Executor before = DIVERTED.get();
        DIVERTED.set(steps);
        try {
            action.run();
        } finally {
            DIVERTED.set(before);
        }
    }

    /** Runs a task soon; never waits. */
    @Override
    public void execute(Runnable task) {
        Worker woken;
        synchronized (this) {
            waiting.add(task);
            woken = isWanted() ? wake() : null;
        }
        if (woken != null) {
            woken.go();
        }
    }

    /** Lets others in if those awake are stuck. Called now and then, in case nobody calls {@link #execute}. */
    public void relieve() {
        List<Worker> woken = new ArrayList<>();
        synchronized (this) {
            while (woken.size() < waiting.size() && hasRoom()) {
                woken.add(wake());
            }
        }
        woken.forEach(Worker::go);
    }

    /** Whether a task is waiting or running, or was taken less than so long ago. */
    public synchronized boolean wasUsedWithin(long nanos) {
        Worker last = resting.peek();
        return !awake.isEmpty() || !waiting.isEmpty() || (last != null && System.nanoTime() - last.takenNanos < nanos);
    }

    /** Whether the caller is one of these threads. */
    public boolean isCurrent() {
        return Thread.currentThread() instanceof Worker worker && worker.isOf(this);
    }

    private boolean isWanted() {
        boolean ownWillDo = waiting.size() == 1 && isCurrent();
        return !ownWillDo && hasRoom();
    }

    /** Whether fewer threads are at work than should be. */
    private boolean hasRoom() {
        if (awake.size() < enough) {
            return true;
        }
        long now = System.nanoTime();
        int working = 0;
        for (Worker worker : awake) {
            working += worker.isStuck(now) ? 0 : 1;
        }
        return working < enough && awake.size() < THREADS_MAX;
    }

    private Worker wake() {
        Worker rested = resting.poll();
        Worker woken = rested != null ? rested : new Worker(++started);
        woken.takenNanos = System.nanoTime();
        awake.add(woken);
        return woken;
    }

    private final class Worker extends Thread {

        private volatile boolean called;

        // Guarded by the pool's monitor: when it took its task, or was woken.
        private long takenNanos;

        Worker(int number) {
            super(name + "-" + number);
            setDaemon(true);
        }

        boolean isStuck(long nowNanos) {
            return nowNanos - takenNanos > TimeUnit.MILLISECONDS.toNanos(STUCK_MILLIS);
        }

        boolean isOf(RaftThreads threads) {
            return RaftThreads.this == threads;
        }

        void go() {
            called = true;
            if (getState() != State.NEW) {
                LockSupport.unpark(this);
                return;
            }
            try {
                start();
            } catch (OutOfMemoryError noThread) {
                LOG.error("cannot start another Raft thread; continuing with the existing ones", noThread);
                synchronized (RaftThreads.this) {
                    awake.remove(this);
                }
            }
        }

        @Override
        public void run() {
            do {
                called = false;
                for (Runnable task = next(); task != null; task = next()) {
                    run(task);
                }
            } while (rest());
        }

        private void run(Runnable task) {
            // JRaft cancels copies of snapshots by interrupting whoever runs them; that is nobody else's concern.
            Thread.interrupted();
            try {
                task.run();
            } catch (RuntimeException | Error defect) {
                LOG.error("a step of a Raft group failed", defect);
            }
        }

        private Runnable next() {
            synchronized (RaftThreads.this) {
                Runnable task = waiting.poll();
                if (task == null) {
                    awake.remove(this);
                    resting.push(this);
                } else {
                    takenNanos = System.nanoTime();
                }
                return task;
            }
        }

        /** Waits to be called; false when that took too long and the thread may end. */
        private boolean rest() {
            long until = System.nanoTime() + IDLE_NANOS;
            while (!called) {
                Thread.interrupted();
                long left = until - System.nanoTime();
                if (left <= 0 && isLeft()) {
                    return false;
                }
                LockSupport.parkNanos(this, Math.max(left, 1));
            }
            return true;
        }

        private boolean isLeft() {
            synchronized (RaftThreads.this) {
                return resting.remove(this);
            }
        }
    }
}
