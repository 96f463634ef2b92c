package dev.skein.server.messaging.source;

import com.codahale.metrics.Meter;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.Requester;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that may wait for the disk. Users take {@link FairQueue turns}, and one user occupies at most half of the
 * threads. When the queue is full, the user with the most reads gets OVERLOADED. Thread-safe.
 */
public final class ReaderPool implements AutoCloseable {

    private static final int QUEUE_MAX = 8_192;

    /** A user's backlog is refused before the timeout of a call between nodes makes this replica look faulty. */
    private static final long BACKLOG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Executor executor;
    private final Runnable close;
    private final TimeSource time;
    private final Meter reads = new Meter();

    // Guarded by the monitor.
    private final FairQueue<Job<?>> turns;
    private int idleThreads;

    public ReaderPool(int threads, TimeSource time) {
        this(newThreads(threads), time);
    }

    /** Readers of somebody else, who ends them too. */
    public ReaderPool(Executor readers) {
        this(readers, Integer.MAX_VALUE, TimeSource.system(), () -> {});
    }

    private ReaderPool(ThreadPoolExecutor pool, TimeSource time) {
        this(pool, pool.getCorePoolSize(), time, pool::shutdownNow);
    }

    ReaderPool(Executor executor, int threads, TimeSource time, Runnable close) {
        this.executor = executor;
        this.close = close;
        this.time = time;
        turns = new FairQueue<>(QUEUE_MAX, Math.max(1, threads / 2));
        idleThreads = threads;
    }

    /** Its own queue never holds more than one task for each thread. */
    private static ThreadPoolExecutor newThreads(int threads) {
        ThreadFactory named = new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("store-reader")
                .build();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Runs a read on a reader thread. */
    public <T> CompletableFuture<T> read(Supplier<T> read) {
        return read(Requester.NODE, read);
    }

    /** The same in a requester's turn. */
    public <T> CompletableFuture<T> read(Requester requester, Supplier<T> read) {
        return readInSteps(requester, List.of(read)).thenApply(results -> results.get(0));
    }

    /** Runs one or more reads in order, each in a turn of its own. */
    <T> CompletableFuture<List<T>> readInSteps(Requester requester, List<Supplier<T>> steps) {
        Job<T> job = new Job<>(requester, steps);
        reads.mark();
        Job<?> dropped;
        synchronized (this) {
            dropped = turns.add(requester.share(), job);
        }
        if (dropped != null) {
            dropped.refuse("the node's disk read queue is full; retry after a pause");
        }
        dispatch();
        return job.result;
    }

    private void dispatch() {
        for (Job<?> job = next(); job != null; job = next()) {
            try {
                executor.execute(job);
            } catch (RejectedExecutionException closed) {
                job.refuse("the node is stopping");
                finished(job);
            }
        }
    }

    private synchronized @Nullable Job<?> next() {
        Job<?> job = idleThreads == 0 ? null : turns.next();
        idleThreads -= job == null ? 0 : 1;
        return job;
    }

    private synchronized void finished(Job<?> job) {
        idleThreads++;
        turns.finished(job.requester.share(), job.result.isDone() ? null : job);
    }

    private synchronized boolean hasBacklog(Requester requester) {
        return turns.hasBacklog(requester.share());
    }

    /** Counts the reads that were asked for. */
    public Meter reads() {
        return reads;
    }

    /** Reads that wait. */
    public synchronized int queued() {
        return turns.queued();
    }

    @Override
    public void close() {
        close.run();
    }

    private final class Job<T> implements Runnable {
        final Requester requester;
        final CompletableFuture<List<T>> result = new CompletableFuture<>();
        private final List<Supplier<T>> steps;
        private final List<T> done = new ArrayList<>(1);
        private final long queuedNanos = time.nanoTime();

        Job(Requester requester, List<Supplier<T>> steps) {
            this.requester = requester;
            this.steps = steps;
        }

        @Override
        public void run() {
            try {
                step();
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
            finished(this);
            dispatch();
        }

        private void step() {
            if (requester.lifetime().isCancelled()) {
                refuse("the requester has left");
            } else if (done.isEmpty() && time.nanoTime() - queuedNanos > BACKLOG_NANOS_MAX && hasBacklog(requester)) {
                refuse("this user has too many reads waiting; retry after a pause");
            } else {
                done.add(steps.get(done.size()).get());
                if (done.size() == steps.size()) {
                    result.complete(done);
                }
            }
        }

        void refuse(String why) {
            result.completeExceptionally(new ReplicationException(Errors.of(Reason.REASON_OVERLOADED, why)));
        }
    }
}
