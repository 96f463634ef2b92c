package dev.skein.replication.jraft.stream;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** A task that runs after every signal, never twice at the same time; signals during a run cause one more run. */
public final class SerialTask {

    private final Executor executor;
    private final Runnable body;
    private final AtomicInteger signals = new AtomicInteger();

    /** The body must not throw. */
    public SerialTask(Executor executor, Runnable body) {
        this.executor = executor;
        this.body = body;
    }

    /** From any thread. */
    public void signal() {
        if (signals.getAndIncrement() == 0) {
            submit();
        }
    }

    /** Runs other work in the body's place on this thread. Returns false, without running it, if the body is due. */
    boolean tryRun(Runnable work) {
        if (!signals.compareAndSet(0, 1)) {
            return false;
        }
        try {
            work.run();
        } finally {
            if (signals.decrementAndGet() > 0) {
                submit();
            }
        }
        return true;
    }

    private void run() {
        int seen = signals.get();
        boolean whole = false;
        try {
            body.run();
            whole = true;
        } finally {
            // After an Error some of what was signalled may not be done: it would be the end of this lane, and nobody
            // would know.
            if (signals.addAndGet(whole ? -seen : 0) > 0) {
                submit();
            }
        }
    }

    private void submit() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            // The threads are closed: nothing runs any more.
            signals.set(0);
        }
    }
}
