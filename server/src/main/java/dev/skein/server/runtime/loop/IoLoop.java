package dev.skein.server.runtime.loop;

import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop on the thread of an event loop: what a connection brings is handled where it was read, and what is sent is written there.
 * A task that throws is logged and the loop goes on: a defect in one session stays there.
 */
final class IoLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger(IoLoop.class);
    private static final long CLOSE_WAIT_MILLIS = 2_000;

    /** While others take no more processor time than this, one task has its turn after them. They take more with thousands of busy connections, and what waits has to get on then, too. */
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Of the processor time that others take beyond that, so much is for what waits for its turn: a quarter. Time on the clock would count a thread's wait for a core, which is
     * longest when the others have waited most.
     */
    private static final int OTHERS_SHARE = 4;

    private static final ThreadMXBean PROCESSOR = ManagementFactory.getThreadMXBean();

    private final EventLoop thread;

    // Owned by the thread.
    private final Queue<Runnable> inTurn = new ArrayDeque<>();
    private long turnEndedNanos;

    /** Nothing is taken any more, and nothing runs whose time comes. */
    private volatile boolean closed;

    IoLoop(EventLoop thread) {
        this.thread = thread;
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        try {
            thread.execute(() -> guarded(task));
        } catch (RejectedExecutionException ended) {
            LOG.trace("the event loop has ended; a task was left out");
        }
    }

    @Override
    public void executeInTurn(Runnable task) {
        inTurn.add(task);
        if (inTurn.size() == 1) {
            turnEndedNanos = PROCESSOR.getCurrentThreadCpuTime();
            turnLater();
        }
    }

    /** What is due counts as a task once for each time that the thread turns to its connections, and comes behind the tasks that are there. */
    private void turnLater() {
        schedule(0, () -> {
            long beganNanos = PROCESSOR.getCurrentThreadCpuTime();
            long shareNanos = (beganNanos - turnEndedNanos - LONG_NANOS) / OTHERS_SHARE;
            do {
                guarded(inTurn.element());
                inTurn.remove();
                turnEndedNanos = PROCESSOR.getCurrentThreadCpuTime();
            } while (!inTurn.isEmpty() && turnEndedNanos - beganNanos < shareNanos);
            if (!inTurn.isEmpty()) {
                turnLater();
            }
        });
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        if (closed) {
            return () -> {};
        }
        try {
            Future<?> waiting = thread.schedule(() -> whenDue(task), delayMillis, TimeUnit.MILLISECONDS);
            return () -> waiting.cancel(false);
        } catch (RejectedExecutionException ended) {
            return () -> {};
        }
    }

    boolean isCurrent() {
        return thread.inEventLoop();
    }

    /** Runs what was given before, forgets what waits for its time. The thread lives on. */
    void close() {
        if (thread.inEventLoop() || thread.isShuttingDown()) {
            closed = true;
            return;
        }
        io.netty.util.concurrent.Future<?> last = thread.submit(() -> {});
        closed = true;
        last.awaitUninterruptibly(CLOSE_WAIT_MILLIS);
    }

    private void whenDue(Runnable task) {
        if (!closed) {
            guarded(task);
        }
    }

    static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error defect) {
            LOG.error("a task of the loop failed", defect);
        }
    }
}
