package com.lmax.disruptor;

import dev.skein.jraft.threads.RaftThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose events one handler takes in order, one at a time, on threads that it shares with others. It wants a thread only
 * while something waits, so a queue at rest costs its few fields.
 *
 * <p>The number of slots is what {@link #tryPublishEvent} and {@link #hasAvailableCapacity} go by. {@link #publishEvent} never waits and never refuses:
 * who calls it holds JRaft's locks or is a handler itself, and whoever makes much asks first.
 */
public final class RingBuffer<T> {

    private final EventFactory<T> factory;
    private final int slots;
    private final int turnMax;
    private final Executor executor;

    private @Nullable EventHandler<? super T> handler;
    private @Nullable ExceptionHandler<? super T> exceptionHandler;

    // Guarded by the monitor.
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private boolean running;
    private int inTurn;

    /** Of the turn that runs. */
    private long sequence;

    /**
     * An empty queue.
     *
     * @param turnMax events of one turn; then others get the thread
     * @param executor runs turns; those that it refuses run on the {@link RaftThreads}
     */
    public RingBuffer(EventFactory<T> factory, int slots, int turnMax, Executor executor) {
        this.factory = factory;
        this.slots = slots;
        this.turnMax = turnMax;
        this.executor = executor;
    }

    /** Before the first event. */
    public void handler(EventHandler<? super T> taker) {
        handler = taker;
    }

    /** Before the first event. */
    public void exceptionHandler(ExceptionHandler<? super T> told) {
        exceptionHandler = told;
    }

    /** Queues an event. */
    public void publishEvent(EventTranslator<T> translator) {
        T event = factory.newInstance();
        translator.translateTo(event, 0);
        boolean idle;
        synchronized (this) {
            waiting.add(event);
            idle = !running;
            running = true;
        }
        if (idle) {
            submit();
        }
    }

    /** Queues an event unless every slot is taken. */
    public boolean tryPublishEvent(EventTranslator<T> translator) {
        boolean free = hasAvailableCapacity(1);
        if (free) {
            publishEvent(translator);
        }
        return free;
    }

    /** Whether so many slots are free. */
    public boolean hasAvailableCapacity(int wanted) {
        return remainingCapacity() >= wanted;
    }

    /** Free slots. An event holds its own until its turn is over. */
    public synchronized long remainingCapacity() {
        return Math.max(0, slots - waiting.size() - inTurn);
    }

    /** All slots. */
    public int getBufferSize() {
        return slots;
    }

    /** Waits until nothing waits or runs. */
    public synchronized void awaitEmpty() {
        boolean interrupted = false;
        while (running) {
            try {
                wait();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void submit() {
        try {
            executor.execute(this::turn);
        } catch (RejectedExecutionException ended) {
            RaftThreads.shared().execute(this::turn);
        }
    }

    private void turn() {
        List<T> events = take();
        int last = events.size() - 1;
        for (int i = 0; i <= last; i++) {
            handle(events.get(i), i == last);
        }
        if (goesOn()) {
            submit();
        }
    }

    private synchronized List<T> take() {
        inTurn = Math.min(turnMax, waiting.size());
        List<T> events = new ArrayList<>(inTurn);
        for (int i = 0; i < inTurn; i++) {
            events.add(waiting.remove());
        }
        return events;
    }

    private void handle(T event, boolean endOfBatch) {
        long number = sequence++;
        try {
            handler.onEvent(event, number, endOfBatch);
        } catch (Throwable thrown) {
            exceptionHandler.handleEventException(thrown, number, event);
        }
    }

    private synchronized boolean goesOn() {
        inTurn = 0;
        running = !waiting.isEmpty();
        if (!running) {
            notifyAll();
        }
        return running;
    }
}
