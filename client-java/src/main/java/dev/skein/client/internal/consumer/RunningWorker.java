package dev.skein.client.internal.consumer;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.DeliveryHandler;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PatternGap;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.Worker;
import dev.skein.client.internal.consumer.Settlement.Kind;
import dev.skein.client.internal.core.MessageReader;
import dev.skein.client.internal.core.Wire;
import dev.skein.proto.client.v1.GroupGap;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.StoredMessage;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a worker's handler, and connects the application's calls to its queue and its connection. Thread-safe. */
final class RunningWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(RunningWorker.class);

    /** After so many deliveries, a task lets others use the executor's thread. */
    private static final int DELIVERIES_PER_TASK = 256;

    private static final int AGENT_CHARS_MAX = 48;
    private static final ThreadLocal<@Nullable RunningWorker> HANDLING = new ThreadLocal<>();

    private final String group;
    private final ConsumeOptions options;
    private final DeliveryHandler handler;
    private final WorkerContext context;
    private final Consumer<RunningWorker> onFinished;
    private final DeliveryQueue queue;
    private final WorkerConnection connection;
    private final Executor executor;
    private final AtomicBoolean flushRequested = new AtomicBoolean();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean stopping;
    private boolean hasJoined;

    RunningWorker(
            String group,
            ConsumeOptions options,
            DeliveryHandler handler,
            WorkerContext context,
            Consumer<RunningWorker> onFinished) {
        this.group = group;
        this.options = options;
        this.handler = handler;
        this.context = context;
        this.onFinished = onFinished;
        this.queue = new DeliveryQueue(options, context.timers()::nanoTime);
        this.executor = options.executor().orElseGet(() -> threads(group, options.concurrency()));
        String name = options.name().isEmpty() ? defaultName(context) : options.name();
        JoinGroup join = JoinGroup.newBuilder()
                .setGroup(group)
                .setWorker(name)
                .setConfirmsReceipt(true)
                .build();
        this.connection = new WorkerConnection(this, context, queue, join);
    }

    private static String defaultName(WorkerContext context) {
        String agent = context.agent().replaceAll("[^!-~]", "_");
        return agent.substring(0, Math.min(agent.length(), AGENT_CHARS_MAX))
                + String.format("-%06x", context.random().nextInt(1 << 24));
    }

    private static Executor threads(String group, int count) {
        AtomicInteger number = new AtomicInteger();
        // The queue never refuses a task, so only the core size limits the threads.
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "skein-worker-" + group + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    static SkeinException leaseEnded() {
        return new SkeinException(
                Reason.LEASE_EXPIRED, "the worker no longer holds this message", RetryAdvice.NEVER, Map.of());
    }

    static SkeinException stopped() {
        return new SkeinException(Reason.CLIENT_CLOSED, "the worker was stopped", RetryAdvice.NEVER, Map.of());
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public CompletableFuture<Void> started() {
        return started.copy();
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void stop() {
        stopping = true;
        context.loop().execute(() -> connection.stop(options.closeTimeout()));
    }

    @Override
    public void close() {
        stop();
        awaitEnd(options.closeTimeout().plusSeconds(1).toNanos());
    }

    /** Returns at once in the worker's own handler, which would wait for itself, and after an interrupt. */
    void awaitEnd(long nanos) {
        try {
            if (HANDLING.get() != this) {
                finished.await(nanos, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** For the loop only. */
    WorkerConnection connection() {
        return connection;
    }

    boolean isLeased(Lease lease) {
        return queue.isLeased(lease);
    }

    CompletableFuture<Receipt> publish(String channel, OutgoingMessage message) {
        return context.publisher().apply(channel, message);
    }

    void settle(Settlement settlement) {
        if (!queue.settle(settlement)) {
            context.callbacks().execute(() -> settlement.result().completeExceptionally(leaseEnded()));
            return;
        }
        requestFlush();
        // A handler's own thread takes the next delivery when the call returns, unless that is another channel's.
        if (HANDLING.get() != this || options.manualAcknowledgement()) {
            startHandlers();
        }
    }

    void requestFlush() {
        if (!flushRequested.get() && flushRequested.compareAndSet(false, true)) {
            context.loop().execute(connection::flushSoon);
        }
    }

    /** Called on the loop before it collects what is due. */
    void flushing() {
        flushRequested.set(false);
    }

    /** Stops handler calls that hang, and replaces the threads of those that cannot be stopped. */
    void stopOverdueCalls() {
        int threads = options.concurrency() + queue.stopOverdueCalls();
        if (options.executor().isEmpty()
                && executor instanceof ThreadPoolExecutor own
                && own.getCorePoolSize() != threads) {
            own.setCorePoolSize(threads);
        }
    }

    void startHandlers() {
        for (int tasks = stopping ? 0 : queue.claimRunners(); tasks > 0; tasks--) {
            try {
                executor.execute(this::runHandler);
            } catch (RejectedExecutionException rejected) {
                LOG.debug("The executor of group {} rejected a task; trying again later", group, rejected);
                queue.runnerRefused();
            }
        }
    }

    private void runHandler() {
        HANDLING.set(this);
        try {
            MessageReader reader = new MessageReader("");
            int count = 0;
            for (Lease lease = queue.next(null, !stopping);
                    lease != null;
                    lease = queue.next(lease, !stopping && ++count < DELIVERIES_PER_TASK)) {
                // The call before may have freed credit, also without settling anything.
                requestFlush();
                handle(lease, reader);
            }
        } finally {
            HANDLING.remove();
        }
        requestFlush();
        startHandlers();
    }

    private void handle(Lease lease, MessageReader reader) {
        LeasedDelivery delivery = null;
        try {
            if (lease.isGap) {
                report(Wire.gap(lease.channel, lease.epoch, lease.takeContent(GroupGap.parser())));
                settle(Settlement.of(lease, Kind.ACKNOWLEDGE));
                return;
            }
            StoredMessage stored = lease.takeContent(StoredMessage.parser());
            delivery = new LeasedDelivery(this, lease, reader.read(lease.channel, lease.epoch, stored));
            context.counters().messagesDelivered.increment();
            handler.handle(delivery);
            if (!options.manualAcknowledgement()) {
                delivery.acknowledge();
            }
        } catch (Throwable failure) {
            // Also an Error: otherwise the channel would stay blocked in this worker.
            if (delivery != null) {
                delivery.failed(failure);
            } else {
                LOG.warn("A worker of group {} could not report a gap or read a message", group, failure);
                settle(new Settlement(lease, Kind.REJECT, null, failure.toString(), new CompletableFuture<>()));
            }
        }
    }

    private void report(PatternGap gap) {
        context.counters().gaps.increment();
        options.gapListener()
                .ifPresentOrElse(
                        listener -> listener.accept(gap),
                        () -> LOG.warn("Messages were removed before group {} consumed them: {}", group, gap));
    }

    /** Called on the loop after every join. */
    void joined() {
        hasJoined = true;
        context.callbacks().execute(() -> started.complete(null));
    }

    /** Called on the loop, once. The cause is null after a stop. */
    void finished(@Nullable SkeinException cause) {
        stopping = true;
        if (cause != null && cause.reason() != Reason.CLIENT_CLOSED) {
            LOG.warn("A worker of group {} has ended: {}", group, cause.getMessage());
        }
        if (options.executor().isEmpty() && executor instanceof ThreadPoolExecutor own) {
            own.shutdown();
        }
        boolean wasStarted = hasJoined;
        context.callbacks().execute(() -> {
            if (!wasStarted) {
                started.completeExceptionally(cause == null ? stopped() : cause);
            }
            if (cause == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(cause);
            }
        });
        finished.countDown();
        onFinished.accept(this);
    }
}
