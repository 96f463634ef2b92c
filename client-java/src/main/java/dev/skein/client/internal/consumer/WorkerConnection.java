package dev.skein.client.internal.consumer;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Timers;
import dev.skein.core.Backoff;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.GroupJoined;
import dev.skein.proto.client.v1.JoinGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker joined at the node of the client's session. When the session moves, the old stream finishes its
 * deliveries while the new one starts, so that a drained node causes no redelivery. It belongs to the loop.
 */
final class WorkerConnection implements WorkerStream.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerConnection.class);

    /** Well below a third of the shortest lease. */
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofMillis(125);

    /** Settlements are batched into at most one frame in this time. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RunningWorker worker;
    private final WorkerContext context;
    private final Timers timers;
    private final DeliveryQueue queue;
    private final JoinGroup join;
    private final Backoff backoff;

    /** The current stream and those that are draining. */
    private final List<WorkerStream> streams = new ArrayList<>();

    private @Nullable WorkerStream current;
    private @Nullable String endpoint;
    private @Nullable Long groupId;
    private Timers.@Nullable Timer retry;
    private Timers.@Nullable Timer stopDeadline;
    private long flushedNanos;
    private long joinedNanos;
    private boolean ended;

    WorkerConnection(RunningWorker worker, WorkerContext context, DeliveryQueue queue, JoinGroup join) {
        this.worker = worker;
        this.context = context;
        this.timers = context.timers();
        this.queue = queue;
        this.join = join;
        this.backoff = Backoff.withEqualJitter(Duration.ofMillis(50), Duration.ofSeconds(2), context.random());
        this.flushedNanos = timers.nanoTime() - LINGER_NANOS;
    }

    void start() {
        timers.in(MAINTENANCE_INTERVAL, this::maintain);
    }

    /** The session is at this node now. */
    void attached(String node) {
        endpoint = node;
        if (current != null && !current.endpoint().equals(node)) {
            drainCurrent();
        }
        connect();
    }

    /** The session is lost. The stream has a heartbeat of its own, and goes on if it can. */
    void detached() {
        endpoint = null;
    }

    void refresh(String authorization) {
        streams.forEach(stream -> stream.refresh(authorization));
    }

    void stop(Duration timeout) {
        if (stopDeadline == null && !ended) {
            stopDeadline = timers.in(timeout, () -> {
                LOG.warn("A worker of group {} did not finish within {}; its leases end now", join.getGroup(), timeout);
                end(null);
            });
            drainCurrent();
            flush();
        }
    }

    /** Flushes at once after a quiet period, and otherwise when the batch has had time to grow. */
    void flushSoon() {
        long due = flushedNanos + LINGER_NANOS;
        if (timers.nanoTime() - due >= 0) {
            flush();
        } else {
            timers.at(due, this::flush);
        }
    }

    private void flush() {
        flushedNanos = timers.nanoTime();
        worker.flushing();
        streams.forEach(WorkerStream::flush);
        if (stopDeadline != null && streams.isEmpty() && !queue.isHandling()) {
            end(null);
        }
    }

    private void maintain() {
        if (!ended) {
            timers.in(MAINTENANCE_INTERVAL, this::maintain);
            List.copyOf(streams).forEach(WorkerStream::maintain);
            worker.stopOverdueCalls();
            worker.startHandlers();
            flush();
        }
    }

    private void connect() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        if (current == null && endpoint != null && stopDeadline == null && !ended) {
            current = new WorkerStream(endpoint, join, context, queue, this);
            joinedNanos = timers.nanoTime();
            streams.add(current);
        }
    }

    private void drainCurrent() {
        WorkerStream old = current;
        current = null;
        if (old != null) {
            old.drain();
        }
    }

    @Override
    public boolean isSessionAt(String node) {
        return node.equals(endpoint);
    }

    @Override
    public void joined(WorkerStream stream, GroupJoined frame) {
        if (groupId != null && groupId != frame.getGroupId()) {
            String text = "group " + join.getGroup() + " was deleted, and another one has its name";
            end(new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of()));
            return;
        }
        groupId = frame.getGroupId();
        worker.joined();
        stream.flush();
    }

    @Override
    public void goAway(WorkerStream stream, GoAway frame) {
        timers.in(Duration.ofMillis(frame.getSlotMs()), () -> {
            if (current == stream) {
                drainCurrent();
                connect();
            }
        });
    }

    @Override
    public void progress() {
        worker.startHandlers();
        worker.requestFlush();
    }

    @Override
    public void ended(WorkerStream stream, SkeinException cause) {
        streams.remove(stream);
        if (current == stream && !ended) {
            current = null;
            lost(cause);
        }
        progress();
    }

    private void lost(SkeinException cause) {
        if (cause.advice() == RetryAdvice.NEVER) {
            end(cause);
            return;
        }
        if (timers.nanoTime() - joinedNanos > TimeUnit.SECONDS.toNanos(2)) {
            backoff.reset();
        }
        if (backoff.failures() == 0) {
            LOG.info("A worker of group {} lost its stream, reconnecting: {}", join.getGroup(), cause.getMessage());
        }
        retry = timers.in(backoff.next(), this::connect);
    }

    /** Ends the worker at once. The cause is null if the application asked for it. */
    void end(@Nullable SkeinException cause) {
        if (ended) {
            return;
        }
        ended = true;
        if (stopDeadline != null) {
            stopDeadline.cancel();
        }
        SkeinException reason = cause == null ? RunningWorker.stopped() : cause;
        List.copyOf(streams).forEach(stream -> stream.abort(reason));
        worker.finished(cause);
    }
}
