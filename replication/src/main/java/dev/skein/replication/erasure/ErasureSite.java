package dev.skein.replication.erasure;

import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.nodelog.segmented.LogEraser;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log and the replicas of a node, as all erasure passes share them. Replicas are added and found on any thread. */
final class ErasureSite {

    private static final Logger LOG = LoggerFactory.getLogger(ErasureSite.class);
    private static final long CONFIRM_MILLIS = 2_000;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeRecord self;
    private final SegmentedNodeLog log;
    private final ControlGroup control;
    private final TimeSource time;
    private final UnredactedCopies unredacted;
    private final Map<String, ErasableReplica> replicas = new ConcurrentHashMap<>();

    /** By what failed, until it succeeds or its group is gone. */
    private final Map<String, Failure> failures = new HashMap<>();

    private volatile boolean closing;

    private record Failure(String reason, long nanos) {}

    /** A piece of work. */
    interface Work {
        Step run() throws IOException;
    }

    ErasureSite(
            NodeRecord self, SegmentedNodeLog log, ControlGroup control, UnredactedCopies unredacted, TimeSource time) {
        this.self = self;
        this.log = log;
        this.control = control;
        this.unredacted = unredacted;
        this.time = time;
    }

    LogEraser eraser() {
        return log.eraser();
    }

    /** The shards' groups of which the log has records. */
    List<String> groups() {
        return log.groups().stream().filter(GroupNames::isShard).toList();
    }

    boolean stores(String group) {
        return log.find(group).isPresent();
    }

    /** Completes when this node has applied all control commands that were committed before the call. */
    CompletableFuture<Void> confirmControl() {
        return control.log()
                .map(started -> started.confirmRead(CONFIRM_MILLIS))
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("starting")));
    }

    boolean isDeleted(String group) {
        return NamespaceLifecycle.isDeleted(
                control.state(), GroupNames.shardOf(group).namespace(), GroupNames.generationOf(group));
    }

    /** Whether the namespace may no longer be stored in this region, and the shard has left this node. */
    boolean hasLeftRegion(String group) {
        ShardId shard = GroupNames.shardOf(group);
        return control.state().getNamespacesList().stream()
                .filter(namespace -> namespace.getSpec().getName().equals(shard.namespace())
                        && namespace.getSpec().getRegionsCount() > 0
                        && !namespace.getSpec().getRegionsList().contains(self.getRegion()))
                .flatMap(namespace -> namespace.getPlacementsList().stream())
                .anyMatch(placement -> placement.getShard() == shard.number()
                        && !placement.getVotersList().contains(self.getNode())
                        && !placement.getLearnersList().contains(self.getNode()));
    }

    void add(String group, ErasableReplica replica) {
        replicas.put(group, replica);
    }

    Optional<ErasableReplica> running(String group) {
        return Optional.ofNullable(replicas.get(group)).filter(ErasableReplica::isRunning);
    }

    /** Forgets stopped replicas, and redacts what was repaired while a replica could not. */
    void tidy() {
        replicas.values().removeIf(replica -> !replica.isRunning());
        for (String group : unredacted.groups()) {
            attempt(group, () -> {
                Optional<ErasableReplica> replica = running(group);
                if (replica.isPresent()) {
                    redactRepaired(group, replica.get());
                } else if (!stores(group)) {
                    unredacted.removeAll(group);
                }
                return Step.DONE;
            });
        }
    }

    void redactRepaired(String group, ErasableReplica replica) throws IOException {
        for (long index : unredacted.of(group)) {
            if (index <= replica.machine().appliedIndex()) {
                replica.redactStored(index);
                unredacted.remove(group, index);
            }
        }
    }

    /** Runs work unless it has just failed. A failure is logged once, and is the reason why the work is pending. */
    Step attempt(String what, Work work) {
        Failure last = failures.get(what);
        if (closing) {
            return Step.waiting("the node is stopping");
        }
        if (last != null && time.nanoTime() - last.nanos() < RETRY_NANOS) {
            return Step.waiting(last.reason());
        }
        try {
            Step step = work.run();
            failures.remove(what);
            return step;
        } catch (IOException | RuntimeException failed) {
            String reason = failed.getMessage() == null ? failed.toString() : failed.getMessage();
            // The replica is stopping or loading a snapshot.
            boolean expected = failed instanceof ReplicationException;
            if (!expected && !closing && (last == null || !last.reason().equals(reason))) {
                LOG.warn("erasure of {} failed and will be retried", what, failed);
            }
            failures.put(what, new Failure(reason, time.nanoTime()));
            return Step.waiting(reason);
        }
    }

    /** No more work is begun. */
    void close() {
        closing = true;
    }
}
