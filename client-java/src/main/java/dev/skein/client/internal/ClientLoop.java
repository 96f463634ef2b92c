package dev.skein.client.internal;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.client.internal.core.Timers;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What owns a client's state, and its timers: turns on the event loop of the client's connections. Tasks run in the order they were
 * given, many in a turn; timers that are due run at the end of each turn. Giving it a task costs a place in a queue, and waking the
 * event loop only when no turn is to come anyway.
 */
public final class ClientLoop implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(ClientLoop.class);

    /** So many tasks may hold up the timers, and with them the sending of what the tasks brought. */
    private static final int TASKS_PER_TURN = 1_024;

    private static final long STOP_MILLIS_MAX = 1_000;

    private final EventLoop thread;
    private final Consumer<Throwable> onDefect;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Timers timers = new Timers(System::nanoTime);
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Who makes it false must see to it that a turn comes. */
    private final AtomicBoolean idle = new AtomicBoolean(true);

    private volatile boolean stopping;
    private volatile Runnable lastTask = () -> {};

    // Of the event loop: the next turn that comes by itself.
    private @Nullable ScheduledFuture<?> alarm;
    private long alarmNanos;

    /** The handler is called on the loop with whatever a task or timer throws. */
    ClientLoop(EventLoop thread, Consumer<Throwable> onDefect) {
        this.thread = thread;
        this.onDefect = onDefect;
    }

    /** For use on the loop only. */
    public Timers timers() {
        return timers;
    }

    /** Runs the task on the loop; after {@link #stop} it does nothing. */
    @Override
    public void execute(Runnable task) {
        offer(task);
    }

    /** Runs the task on the loop. Returns false, and never runs it, if the loop is stopping. */
    public boolean offer(Runnable task) {
        return offer(task, () -> false);
    }

    /**
     * Runs the task on the loop. Returns false, and never runs it, if the loop is stopping.
     *
     * @param mayWait whether it may wait for the next turn, and one is sure to come; asked when the task is in the queue
     */
    boolean offer(Runnable task, BooleanSupplier mayWait) {
        if (stopping) {
            return false;
        }
        tasks.add(task);
        // The last turn may already have found the queue empty. Whoever removes the task decides its fate.
        if (stopping && tasks.remove(task)) {
            return false;
        }
        if (!mayWait.getAsBoolean()) {
            turnSoon();
        }
        return true;
    }

    /** Runs every accepted task, then the given one, and no more. Waits a moment for that unless called on the loop. */
    void stop(Runnable last) {
        lastTask = last;
        stopping = true;
        turnSoon();
        if (!isCurrentThread()) {
            // Also for a thread that was interrupted: others wait for what these tasks tell them.
            Uninterruptibles.awaitUninterruptibly(ended, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        }
    }

    boolean isCurrentThread() {
        return thread.inEventLoop();
    }

    private void turnSoon() {
        if (idle.get() && idle.compareAndSet(true, false)) {
            thread.execute(this::turn);
        }
    }

    private void turn() {
        boolean last = stopping;
        runTasks();
        if (last && tasks.isEmpty()) {
            // Never idle again, so that no further turn comes.
            forgetAlarm();
            guarded(lastTask);
            ended.countDown();
            return;
        }
        if (!last) {
            guarded(timers::runDue);
        }
        setAlarm();
        idle.set(true);
        if (!tasks.isEmpty() || stopping) {
            turnSoon();
        }
    }

    private void runTasks() {
        for (int i = 0; i < TASKS_PER_TURN; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            guarded(task);
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable defect) {
            // Also an Error: without its loop the client would just stop.
            recover(defect);
        }
    }

    private void recover(Throwable defect) {
        try {
            onDefect.accept(defect);
        } catch (Throwable another) {
            LOG.error(
                    "The Skein client could not recover from an unexpected error; close it and build a new one",
                    another);
        }
    }

    /** An alarm that is too early only brings a turn with nothing to do, so it is left alone. */
    private void setAlarm() {
        OptionalLong due = timers.nextNanos();
        if (due.isEmpty() || alarm != null && alarmNanos - due.getAsLong() <= 0) {
            return;
        }
        forgetAlarm();
        alarmNanos = due.getAsLong();
        long delay = Math.max(0, alarmNanos - timers.nanoTime());
        alarm = thread.schedule(this::rings, delay, TimeUnit.NANOSECONDS);
    }

    private void forgetAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
    }

    private void rings() {
        alarm = null;
        if (idle.compareAndSet(true, false)) {
            turn();
        }
    }
}
