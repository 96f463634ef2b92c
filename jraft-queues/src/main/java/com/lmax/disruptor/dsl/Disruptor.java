package com.lmax.disruptor.dsl;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.TimeoutBlockingWaitStrategy;
import com.lmax.disruptor.WaitStrategy;
import dev.skein.jraft.threads.RaftThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes one queue with one handler, which runs on the {@link RaftThreads}; only that of a group's log may have another thread, see {@link #logOn}. */
public final class Disruptor<T> {

    private static final int TURN_MAX = 256;

    /** Events of a log may be a megabyte each, and other groups' logs wait until a turn that was begun has ended. */
    private static final int LOG_TURN_MAX = 16;

    private static final ThreadLocal<@Nullable Executor> LOG = new ThreadLocal<>();

    private final RingBuffer<T> queue;

    /** Makes a queue of at most so many events; the thread factory is not asked for threads. */
    public Disruptor(
            EventFactory<T> events, int slots, ThreadFactory unused, ProducerType producers, WaitStrategy strategy) {
        Executor log = LOG.get();
        boolean ownThread = log != null && strategy instanceof TimeoutBlockingWaitStrategy;
        this.queue = ownThread
                ? new RingBuffer<>(events, slots, LOG_TURN_MAX, log)
                : new RingBuffer<>(events, slots, TURN_MAX, RaftThreads::step);
    }

    /**
     * Has the handlers of logs run elsewhere.
     *
     * @param executor may refuse, once the log has ended
     * @param making makes queues, in this thread
     */
    public static <R> R logOn(Executor executor, Supplier<R> making) {
        LOG.set(executor);
        try {
            return making.get();
        } finally {
            LOG.remove();
        }
    }

    /** Names the one handler. */
    @SafeVarargs
    public final EventHandlerGroup<T> handleEventsWith(EventHandler<? super T>... handlers) {
        if (handlers.length != 1) {
            throw new IllegalArgumentException("handlers: " + handlers.length + " (expected: 1)");
        }
        queue.handler(handlers[0]);
        return new EventHandlerGroup<>();
    }

    /** Names who is told what the handler throws. */
    public void setDefaultExceptionHandler(ExceptionHandler<? super T> handler) {
        queue.exceptionHandler(handler);
    }

    /** The queue, which takes events from now on. */
    public RingBuffer<T> start() {
        return queue;
    }

    /** Waits until everything published before has been handled. */
    public void shutdown() {
        queue.awaitEmpty();
    }
}
