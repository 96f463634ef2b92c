package dev.skein.server.runtime.loop;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * An event loop that reads its sockets after at most 20 ms of processor time spent on tasks.
 *
 * <p>Elapsed time is the wrong measure on an overloaded machine. It mostly passes while the thread waits for a core, so
 * the loop would read new requests faster than it finishes the accepted ones, and every step of a request would wait
 * behind a growing queue. Requests that stay in the socket are later read in one batch instead.
 */
final class SocketEventLoop extends SingleThreadIoEventLoop {

    /** Most turns end within this time, and never pay the system call that reads the processor time. */
    private static final long UNMEASURED_MILLIS = 2;

    static final long PROCESSOR_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20 - UNMEASURED_MILLIS);

    /** Heartbeats must be read in time, however little processor time the thread gets. */
    static final long ELAPSED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    static final int TASKS_PER_CLOCK_READ = 8;

    private final LongSupplier processorNanos;
    private final LongSupplier elapsedNanos;

    SocketEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory sockets) {
        this(group, executor, sockets, ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, System::nanoTime);
    }

    SocketEventLoop(
            IoEventLoopGroup group,
            Executor executor,
            IoHandlerFactory sockets,
            LongSupplier processorNanos,
            LongSupplier elapsedNanos) {
        super(group, executor, sockets, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), UNMEASURED_MILLIS);
        this.processorNanos = processorNanos;
        this.elapsedNanos = elapsedNanos;
    }

    @Override
    protected boolean runAllTasks(long timeoutNanos) {
        boolean ran = super.runAllTasks(timeoutNanos);
        if (hasTasks()) {
            runWithinBudget();
            afterRunningAllTasks();
        }
        return ran;
    }

    /** Leaves timers alone: {@link IoLoop#executeInTurn} relies on their running once per turn. */
    private void runWithinBudget() {
        long processorStart = processorNanos.getAsLong();
        long start = elapsedNanos.getAsLong();
        do {
            for (int i = 0; i < TASKS_PER_CLOCK_READ; i++) {
                Runnable task = pollTask();
                if (task == null) {
                    return;
                }
                safeExecute(task);
            }
        } while (processorNanos.getAsLong() - processorStart < PROCESSOR_NANOS_MAX
                && elapsedNanos.getAsLong() - start < ELAPSED_NANOS_MAX);
    }
}
