package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An endless chain of tasks advances the loop's two clocks. Timers are due whenever sockets are read. */
class SocketEventLoopTest {

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    // Owned by the loop. They do not advance until the loop first reads them.
    private long processorNanos;
    private long elapsedNanos;
    private boolean measuring;

    private final SocketEventLoop loop = new SocketEventLoop(
            null,
            new ThreadPerTaskExecutor(new DefaultThreadFactory("loop-under-test", true)),
            NioIoHandler.newFactory(),
            () -> {
                measuring = true;
                return processorNanos;
            },
            () -> elapsedNanos);

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void timeSpentWaitingForACoreDoesNotEndTheTurn() throws Exception {
        int tasks = tasksOfOneTurn(MILLI / 10, MILLI);

        assertEquals(roundedUp(SocketEventLoop.PROCESSOR_NANOS_MAX * 10 / MILLI), tasks);
    }

    @Test
    void aStarvedLoopStillReadsItsSockets() throws Exception {
        int tasks = tasksOfOneTurn(0, MILLI);

        assertEquals(roundedUp(SocketEventLoop.ELAPSED_NANOS_MAX / MILLI), tasks);
    }

    @Test
    void aLoopWithACoreOfItsOwnReadsItsSocketsEveryTwentyMilliseconds() throws Exception {
        int tasks = tasksOfOneTurn(MILLI / 10, MILLI / 10);

        assertTrue(tasks <= 200, "tasks of 0.1 ms: " + tasks);
    }

    private static long roundedUp(long tasks) {
        int step = SocketEventLoop.TASKS_PER_CLOCK_READ;
        return (tasks + step - 1) / step * step;
    }

    /** Counts the tasks from the first reading of the processor time until the loop next runs its timers. */
    private int tasksOfOneTurn(long processorPerTask, long elapsedPerTask) throws Exception {
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        loop.execute(new Runnable() {
            private int tasks;

            @Override
            public void run() {
                if (measuring) {
                    count();
                }
                if (!counted.isDone()) {
                    loop.execute(this);
                }
            }

            private void count() {
                processorNanos += processorPerTask;
                elapsedNanos += elapsedPerTask;
                if (++tasks == 1) {
                    // The timer queues behind the first task of the next turn.
                    var _ = loop.schedule(() -> counted.complete(tasks - 1), 0, TimeUnit.MILLISECONDS);
                }
            }
        });
        return counted.get(1, TimeUnit.MINUTES);
    }
}
