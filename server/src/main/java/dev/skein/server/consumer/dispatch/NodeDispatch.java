package dev.skein.server.consumer.dispatch;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.DispatchContext;
import dev.skein.server.consumer.ShardDefinitions;
import dev.skein.server.runtime.EventLoops;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each replica of this node the consumer groups of its shard, and owns the threads that dispatch them. */
public final class NodeDispatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(NodeDispatch.class);

    /** How often {@link #refresh} should run, for replicas that have started since the last control state. */
    public static final long REFRESH_MILLIS = 250;

    private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

    /** The dispatchers together read ahead at most this part of the heap. */
    private static final int HEAP_SHARE = 16;

    private final Replication replication;
    private final ScheduledThreadPoolExecutor threads;
    private final DispatchContext context;

    // Guarded by this: the control state that was last passed on, and the replicas that got it.
    private @Nullable ControlState defined;
    private Set<ShardReplica> informed = Set.of();

    /** The threads start with the first group. */
    public NodeDispatch(NodeId self, Replication replication, DeadLetters deadLetters) {
        this.replication = replication;
        threads = new ScheduledThreadPoolExecutor(
                THREADS, EventLoops.named("skein-dispatch-" + self.value()), new ThreadPoolExecutor.DiscardPolicy());
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        context = new DispatchContext(
                this::schedule, deadLetters, Runtime.getRuntime().maxMemory() / HEAP_SHARE, new AtomicInteger());
    }

    private void schedule(Runnable task, long delayNanos) {
        var _ = threads.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Passes the present definitions to the replicas that lack them. Does not block. */
    public synchronized void refresh() {
        ControlState state = replication.control();
        if (state.getGroupsVersion() == 0) {
            return;
        }
        boolean changed = defined == null
                || defined.getGroupsVersion() != state.getGroupsVersion()
                || !defined.getGroupsList().equals(state.getGroupsList());
        // A restore stores the progress of its groups before any dispatcher may start or drop them.
        Set<String> restoring = state.getNamespacesList().stream()
                .filter(Namespace::getRestoring)
                .map(each -> each.getSpec().getName())
                .collect(Collectors.toSet());
        List<ShardReplica> replicas = replication.replicas().stream()
                .filter(replica -> !restoring.contains(replica.shard().namespace()))
                .toList();
        for (ShardReplica replica : replicas) {
            if (changed || !informed.contains(replica)) {
                replica.groups()
                        .define(state.getGroupsVersion(), ShardDefinitions.specs(state, replica.shard()), context);
            }
        }
        defined = state;
        informed = new HashSet<>(replicas);
    }

    /** The threads are not interrupted, because that would close the files that they read. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(5, TimeUnit.SECONDS)) {
                log.warn("a dispatcher is still reading while the node stops");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
