package dev.skein.replication.nodelog.segmented;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.core.TimeSource;
import dev.skein.replication.nodelog.LogActivity;
import dev.skein.replication.nodelog.NodeLogFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that writes. Each turn takes what all groups have waiting, gathers it, writes it, syncs once if anybody waits for
 * that, and completes the waiters. The first I/O failure ends it for good; it never syncs again after a failed sync.
 *
 * <p>Groups may also bring their work here ({@link #execute}), so that no thread has to be woken to wait for this one. A write that such work asks for is
 * gathered, and before it is written everything else that waits has its turn, work of other groups included: so their writes share the sync. The calls
 * are nested then, and return from the last to the first.
 *
 * <p>The queue needs no limit: every writer waits for its one request, and every group has at most one piece of work here.
 */
final class LogWriter implements Executor, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    /** Requests of one turn; bounds how long the first of them waits for the last. */
    private static final int TURN_MAX = 1_024;

    /** Work within work: some fifteen frames of the stack each. */
    private static final int NESTED_MAX = 64;

    private final SegmentTail tail;
    private final FloorFollower floor;
    private final TimeSource time;
    private final long syncIntervalNanos;
    private final NodeLogMetrics metrics;
    private final Consumer<NodeLogFailedException> onFailure;
    private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final Thread thread = new Thread(this::run, "nodelog-writer");
    private volatile @Nullable NodeLogFailedException failure;
    private volatile boolean closing;
    private volatile boolean ended;
    private volatile LogActivity activity = LogActivity.NONE;

    // Of the thread.
    private final List<WriteRequest> gathered = new ArrayList<>();
    private boolean syncWanted;
    private int nested;
    private boolean unwinding;
    private long dirtySinceNanos;

    LogWriter(
            SegmentTail tail,
            FloorFollower floor,
            TimeSource time,
            long syncIntervalNanos,
            NodeLogMetrics metrics,
            Consumer<NodeLogFailedException> onFailure) {
        this.tail = tail;
        this.floor = floor;
        this.time = time;
        this.syncIntervalNanos = syncIntervalNanos;
        this.metrics = metrics;
        this.onFailure = onFailure;
        metrics.queueDepth(queue::size);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    Optional<NodeLogFailedException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Runs work on the writer's thread. It may write, and must not wait for anything else that this thread does.
     *
     * @throws RejectedExecutionException when the log has ended
     */
    @Override
    public void execute(Runnable work) {
        queue.add(work);
        if (ended && queue.remove(work)) {
            throw new RejectedExecutionException("node log: ended");
        }
    }

    /** Waits for the request; blocks. Throws what the staging refused with, or the log's failure. */
    void write(boolean synced, WriteRequest.Staging staging) {
        checkOpen();
        WriteRequest request = new WriteRequest(synced, staging, new CompletableFuture<>());
        if (Thread.currentThread() == thread) {
            writeHere(request);
        } else {
            queue.add(() -> gather(request));
            if (ended) {
                runLeft();
            }
        }
        try {
            request.done().join();
        } catch (CompletionException refused) {
            throw refused.getCause() instanceof RuntimeException cause ? rethrown(cause) : refused;
        }
    }

    /** Waits until everything written before is on stable storage. */
    void sync() {
        write(true, ignored -> {});
    }

    /** Ends the log because of a failure that another of its threads met. */
    void abort(Exception cause) {
        write(true, ignored -> {
            throw new IOException(cause.getMessage(), cause);
        });
    }

    /** The waiter's own stack, with the reason as its cause. */
    private static RuntimeException rethrown(RuntimeException cause) {
        if (cause instanceof NodeLogFailedException) {
            return new NodeLogFailedException(String.valueOf(cause.getMessage()), cause);
        }
        return cause;
    }

    private void checkOpen() {
        NodeLogFailedException failed = failure;
        if (failed != null) {
            throw rethrown(failed);
        }
        if (closing) {
            throw new NodeLogFailedException("node log: closed");
        }
    }

    private void run() {
        try {
            while (failure == null && !(closing && queue.isEmpty())) {
                turn();
            }
            if (failure == null) {
                tail.close();
                floor.follow(tail.syncedTo());
            }
        } catch (IOException | RuntimeException | Error broken) {
            fail(broken);
        } finally {
            ended = true;
            tail.breakOff();
            runLeft();
        }
    }

    /** Waits for something to do, no longer than until an interval sync is due, and does all that waits. */
    private void turn() {
        try {
            Runnable next = queue.poll(waitNanos(), TimeUnit.NANOSECONDS);
            while (next != null) {
                unwinding = false;
                next.run();
                next = gathered.size() < TURN_MAX ? queue.poll() : null;
            }
        } catch (InterruptedException notOurs) {
            LOG.debug("node log: the writer was interrupted; continuing");
        }
        // An idle turn is not told: nothing is written in it, and its end would look like a disk that answers.
        if (failure == null && (!gathered.isEmpty() || tail.isDirty())) {
            write();
        }
    }

    private long waitNanos() {
        long idle = TimeUnit.SECONDS.toNanos(1);
        return tail.isDirty()
                ? Math.max(0, Math.min(idle, dirtySinceNanos + syncIntervalNanos - time.nanoTime()))
                : idle;
    }

    /**
     * Within a piece of work: whatever else waits comes first, and shares the write. After that nothing more is begun until all of it has returned: whoever came
     * first has waited longest.
     */
    private void writeHere(WriteRequest request) {
        gather(request);
        while (!request.done().isDone()) {
            Runnable next = nested < NESTED_MAX && !unwinding ? queue.poll() : null;
            if (next == null) {
                write();
                unwinding = nested > 0;
            } else {
                runWithin(next);
            }
        }
    }

    private void runWithin(Runnable work) {
        nested++;
        try {
            work.run();
        } finally {
            nested--;
        }
    }

    /** What the writer is at; any thread. */
    LogActivity activity() {
        return activity;
    }

    /** Gathers a request's frames, which may begin a new segment. */
    private void gather(WriteRequest request) {
        if (failure != null || ended) {
            request.done().completeExceptionally(refusal());
            return;
        }
        gathered.add(request);
        long turns = activity.turns();
        activity = new LogActivity(OptionalLong.of(time.nanoTime()), turns);
        try {
            request.staging().stage(tail);
            syncWanted |= request.synced();
        } catch (IllegalArgumentException | IllegalStateException refused) {
            gathered.remove(gathered.size() - 1);
            request.done().completeExceptionally(refused);
        } catch (IOException | RuntimeException | Error broken) {
            fail(broken);
        } finally {
            activity = new LogActivity(OptionalLong.empty(), turns);
        }
    }

    /** Writes what was gathered, syncs it if anybody waits for that or it is time to, and tells who waits. */
    private void write() {
        long turns = activity.turns();
        activity = new LogActivity(OptionalLong.of(time.nanoTime()), turns);
        try {
            boolean wasDirty = tail.isDirty();
            tail.flush();
            if (!wasDirty) {
                dirtySinceNanos = time.nanoTime();
            }
            if (tail.isDirty() && (syncWanted || time.nanoTime() - dirtySinceNanos >= syncIntervalNanos)) {
                force(gathered.size());
            }
            syncWanted = false;
            gathered.forEach(request -> request.done().complete(null));
            gathered.clear();
        } catch (IOException | RuntimeException | Error broken) {
            fail(broken);
        } finally {
            activity = new LogActivity(OptionalLong.empty(), turns + 1);
        }
    }

    private void force(int requests) throws IOException {
        tail.preallocate();
        try (var timed = metrics.fsync()) {
            tail.force();
        }
        floor.follow(tail.syncedTo());
        metrics.synced(requests);
    }

    private void fail(Throwable cause) {
        NodeLogFailedException failed = new NodeLogFailedException("node log: failed: " + cause.getMessage(), cause);
        failure = failed;
        LOG.error("node log: a write or sync failed; nothing more will be written", cause);
        tellOwner(failed);
        gathered.forEach(request -> request.done().completeExceptionally(failed));
        gathered.clear();
    }

    private void tellOwner(NodeLogFailedException failed) {
        try {
            onFailure.accept(failed);
        } catch (RuntimeException broken) {
            LOG.error("node log: the failure handler threw an exception", broken);
        }
    }

    /** What comes after the end finds the log closed, and says so to whoever waits. */
    private void runLeft() {
        for (Runnable left = queue.poll(); left != null; left = queue.poll()) {
            left.run();
        }
    }

    private NodeLogFailedException refusal() {
        NodeLogFailedException failed = failure;
        return failed != null ? failed : new NodeLogFailedException("node log: closed");
    }

    /** Writes what is waiting, seals the log and ends the thread. */
    @Override
    public void close() {
        closing = true;
        // Wakes the thread.
        queue.add(() -> {});
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
