package dev.skein.replication.dispatch;

import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.DispatchContext;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.consumer.ShardGroups;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.wire.Errors;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer groups of one replica. While it leads, it runs a dispatcher for each group.
 *
 * <p>Public methods are thread-safe and only queue a task. Tasks and turns run on the node's dispatch threads, one at a
 * time. A shard without groups never uses those threads.
 */
public final class ShardDispatch implements ShardGroups {

    private static final Logger LOG = LoggerFactory.getLogger(ShardDispatch.class);

    /** A pause of the process counts for no more than this, because acknowledgements have waited behind it. */
    private static final long CLOCK_STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** What is due later than this needs no timer, because a tick comes first. */
    private static final long TIMER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long RESTART_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int TASKS_PER_RUN_MAX = 4_096;

    private record Definitions(long version, Map<String, GroupSpec> groups, DispatchContext context) {}

    private final ShardId id;
    private final ShardMachine machine;
    private final Leadership leadership;
    private final TimeSource time;
    private final LongSupplier wallMillis;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Wake-ups since the current run began; above 0 while a run is queued or running. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    private volatile @Nullable Definitions definitions;
    private volatile boolean ticked;
    private volatile boolean dispatching;

    // Owned by the current run.
    private final Map<String, RunningGroup> running = new LinkedHashMap<>();
    private final Map<String, Long> notBeforeNanos = new HashMap<>();
    private GroupLifecycle lifecycle = new GroupLifecycle(this);
    private long term;
    private long nanos = 1;
    private long lastNanoTime;
    private long timerNanos = Long.MAX_VALUE;
    private boolean confirming;

    /** @param wallMillis the clock of log time */
    public ShardDispatch(
            ShardId id, ShardMachine machine, Leadership leadership, TimeSource time, LongSupplier wallMillis) {
        this.id = id;
        this.machine = machine;
        this.leadership = leadership;
        this.time = time;
        this.wallMillis = wallMillis;
        this.lastNanoTime = time.nanoTime();
    }

    @Override
    public synchronized void define(long version, List<GroupSpec> groups, DispatchContext context) {
        Map<String, GroupSpec> byName = new LinkedHashMap<>();
        groups.forEach(group -> byName.put(group.name(), group));
        Definitions next = new Definitions(version, byName, context);
        if (!next.equals(definitions)) {
            definitions = next;
            tick();
        }
    }

    @Override
    public ShardWorker attach(String group, String name, WorkerListener listener) {
        WorkerHandle worker = new WorkerHandle(this, new Attachment(name, listener));
        withGroup(group, worker::attachTo, worker::refuse);
        return worker;
    }

    @Override
    public CompletableFuture<GroupStatus> status(String group) {
        return ask(group, Dispatcher::status);
    }

    @Override
    public CompletableFuture<Integer> retry(String group, String channel, long serial) {
        return ask(group, (dispatcher, result) -> dispatcher.act(failing -> failing.retry(channel, serial), result));
    }

    @Override
    public CompletableFuture<Integer> skip(String group, String channel, long serial) {
        return ask(group, (dispatcher, result) -> dispatcher.act(failing -> failing.skip(channel, serial), result));
    }

    private <T> CompletableFuture<T> ask(String group, BiConsumer<Dispatcher, CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        withGroup(
                group,
                found -> found.call(dispatcher -> request.accept(dispatcher, result)),
                why -> result.completeExceptionally(new ReplicationException(why)));
        return result;
    }

    private void withGroup(String name, Consumer<RunningGroup> action, Consumer<Error> refuse) {
        if (definitions == null) {
            refuse.accept(unavailable(name, "is not known here"));
            return;
        }
        execute(() -> {
            RunningGroup group = running.get(name);
            if (group == null || group.isClosed()) {
                refuse.accept(unavailable(name, "is not running here"));
            } else {
                action.accept(group);
            }
        });
    }

    /** Call it a few times a second, and when the leadership changes. */
    public void tick() {
        if (needsTicks()) {
            ticked = true;
            wake();
        }
    }

    /** Whether this replica dispatches for consumer groups, or should. */
    public boolean needsTicks() {
        Definitions defined = definitions;
        boolean hasGroups = defined != null
                && !(defined.groups().isEmpty() && machine.consumers().headers().isEmpty());
        return dispatching || (hasGroups && leadership.term() != 0);
    }

    void execute(Runnable task) {
        if (definitions != null) {
            tasks.add(task);
            wake();
        }
    }

    void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            submit(this::run, 0);
        }
    }

    private void submit(Runnable task, long delayNanos) {
        Objects.requireNonNull(definitions).context().scheduler().schedule(task, delayNanos);
    }

    private void run() {
        int seen = wakeUps.get();
        boolean more = false;
        try {
            more = work();
        } catch (RuntimeException failure) {
            LOG.error("shard {}: dispatching failed", id, failure);
        } finally {
            // Goes to the end of the pool's queue, so that a busy shard does not keep a thread.
            if (wakeUps.addAndGet(more ? 1 - seen : -seen) > 0) {
                submit(this::run, 0);
            }
        }
    }

    private boolean work() {
        long nanoTime = time.nanoTime();
        nanos += Math.min(nanoTime - lastNanoTime, CLOCK_STEP_NANOS_MAX);
        lastNanoTime = nanoTime;
        if (ticked || hasTermChanged()) {
            ticked = false;
            reconcile(Objects.requireNonNull(definitions));
        }
        for (int i = 0; i < TASKS_PER_RUN_MAX && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
        long next = Long.MAX_VALUE;
        for (RunningGroup group : running.values()) {
            next = Math.min(next, group.turn());
        }
        if (next > nanos) {
            setTimer(next);
        }
        return next <= nanos || !tasks.isEmpty();
    }

    private void setTimer(long dueNanos) {
        if (dueNanos < timerNanos && dueNanos - nanos <= TIMER_NANOS_MAX) {
            timerNanos = dueNanos;
            submit(() -> execute(() -> timerNanos = Long.MAX_VALUE), dueNanos - nanos);
        }
    }

    /** Closes the dispatchers that the leadership or the definitions have outdated, and starts the missing ones. */
    private void reconcile(Definitions defined) {
        long current = leadership.term();
        if (current != term) {
            term = current;
            running.forEach((name, group) -> group.close(unavailable(name, "has a new leader")));
            lifecycle = new GroupLifecycle(this);
            notBeforeNanos.clear();
        }
        running.forEach((name, group) -> {
            GroupSpec spec = defined.groups().get(name);
            if (spec == null || spec.generation() != group.generation()) {
                group.close(unavailable(name, "was reset or deleted"));
            } else {
                group.tick(spec);
            }
        });
        running.values().removeIf(RunningGroup::isClosed);
        notBeforeNanos.values().removeIf(notBefore -> nanos >= notBefore);
        dispatching = true;
        if (term != 0 && machine.isServed()) {
            try {
                lifecycle.follow(defined.version(), defined.groups());
                defined.groups().values().forEach(spec -> start(spec, defined.context()));
            } catch (ReplicationException unreadable) {
                LOG.debug("shard {}: consumer groups cannot start yet: {}", id, unreadable.getMessage());
            }
        }
        dispatching = !running.isEmpty();
    }

    private void start(GroupSpec spec, DispatchContext context) {
        String name = spec.name();
        if (!running.containsKey(name) && !notBeforeNanos.containsKey(name) && lifecycle.isStarted(spec)) {
            machine.consumers()
                    .load(name)
                    .filter(stored -> stored.header().getGeneration() == spec.generation())
                    .ifPresent(stored -> running.put(name, new RunningGroup(this, context, spec, stored)));
        }
    }

    void delayStart(String group) {
        notBeforeNanos.put(group, nanos + RESTART_PAUSE_NANOS);
    }

    boolean hasTermChanged() {
        return term != leadership.term();
    }

    /** A deposed leader must not deliver what its successor has seen acknowledged. */
    boolean isLeadershipConfirmed() {
        if (leadership.isConfirmed()) {
            return true;
        }
        if (!confirming) {
            confirming = true;
            var _ = leadership.confirm().whenComplete((done, failure) -> execute(() -> confirmed(failure == null)));
        }
        return false;
    }

    private void confirmed(boolean succeeded) {
        confirming = false;
        if (succeeded) {
            running.values().forEach(group -> group.call(dispatcher -> {}));
        }
    }

    /** An error after which the worker should attach again, at the leader. */
    Error unavailable(String group, String state) {
        return leadership.term() == 0
                ? leadership.notLeading()
                : Errors.of(Reason.REASON_NO_LEADER, "shard " + id + ": group " + group + " " + state).toBuilder()
                        .setRetryAfterMs(50)
                        .build();
    }

    ShardId id() {
        return id;
    }

    ShardMachine machine() {
        return machine;
    }

    Leadership leadership() {
        return leadership;
    }

    /** The clock of leases and delays. It is read once for each run. */
    long nanos() {
        return nanos;
    }

    long wallMillis() {
        return wallMillis.getAsLong();
    }
}
