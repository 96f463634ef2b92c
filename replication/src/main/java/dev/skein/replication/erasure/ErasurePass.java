package dev.skein.replication.erasure;

import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.replication.jraft.GroupNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Erases from this node what some groups have made unreadable so far: first from each replica's live records, then
 * from the dead records of the whole log. The erasure thread takes the steps; {@link #pending} is read anywhere.
 */
final class ErasurePass {

    private final ErasureSite site;
    private final Predicate<String> scope;
    private final Optional<Duration> snapshotPause;
    private final boolean needsControl;
    private final String user;
    private final Map<String, ReplicaErasure> erasures = new HashMap<>();
    private @Nullable CompletableFuture<Void> control;
    private @Nullable CompletableFuture<Void> storeRewrite;

    // What is left of each phase; null before it has begun.
    private @Nullable Set<String> groups;
    private @Nullable Deque<Integer> segments;

    private volatile List<PendingErasure> pending = List.of(ofNode("starting"));

    private ErasurePass(
            ErasureSite site, Predicate<String> scope, Optional<Duration> pause, boolean needsControl, String user) {
        this.user = user;
        this.site = site;
        this.scope = scope;
        this.snapshotPause = pause;
        this.needsControl = needsControl;
    }

    /** A pass over all replicas that needs no other node. */
    static ErasurePass scheduled(ErasureSite site, Duration snapshotPause) {
        return new ErasurePass(site, group -> true, Optional.of(snapshotPause), false, "");
    }

    /**
     * A pass that somebody waits for.
     *
     * @param needsControl whether a namespace may just have been deleted, which this node must learn first
     */
    static ErasurePass hurried(ErasureSite site, Predicate<String> scope, boolean needsControl, String user) {
        return new ErasurePass(site, scope, Optional.empty(), needsControl, user);
    }

    /** A pass that only waits until the store's files are rewritten. */
    static ErasurePass ofStore(ErasureSite site, CompletableFuture<Void> rewrite) {
        ErasurePass pass = hurried(site, group -> false, false, "");
        pass.storeRewrite = rewrite;
        return pass;
    }

    /** Empty once the pass is finished. */
    List<PendingErasure> pending() {
        return pending;
    }

    boolean isDone() {
        return pending.isEmpty();
    }

    /**
     * Leaves the replicas that are not finished to the next pass, so that they do not hold up the dead records.
     *
     * @return whether there were any
     */
    boolean handOver(ErasurePass next) {
        boolean unfinished = groups == null || !groups.isEmpty();
        next.erasures.putAll(erasures);
        erasures.clear();
        groups = new TreeSet<>();
        return unfinished;
    }

    /** Does a bounded piece of work. Returns whether the next can follow at once. */
    boolean step() {
        if (storeRewrite != null) {
            pending = storeRewrite.isDone()
                    ? List.of()
                    : List.of(ofNode("compacting the store, which waits for free disk space and for running backups"));
            return false;
        }
        if (needsControl && !isControlConfirmed()) {
            pending = List.of(ofNode("waiting for the control group's leader"));
            return false;
        }
        if (groups == null) {
            groups = new TreeSet<>(site.groups().stream().filter(scope).toList());
        }
        if (!groups.isEmpty()) {
            return stepReplicas(groups);
        }
        Step step = site.attempt("dead records", this::stepSegments);
        pending = step.isDone() ? List.of() : List.of(ofNode(step.pending()));
        return step.ready();
    }

    private boolean isControlConfirmed() {
        if (control == null || control.isCompletedExceptionally()) {
            control = site.confirmControl();
        }
        return control.isDone() && !control.isCompletedExceptionally();
    }

    private boolean stepReplicas(Set<String> left) {
        List<PendingErasure> found = new ArrayList<>();
        boolean ready = false;
        for (String group : List.copyOf(left)) {
            Step step = site.attempt(group, () -> stepReplica(group));
            ready |= step.ready();
            if (step.isDone()) {
                left.remove(group);
                erasures.remove(group);
            } else {
                found.add(ofNode(step.pending()).toBuilder()
                        .setShard(GroupNames.shardOf(group).group())
                        .build());
            }
        }
        pending = found.isEmpty() ? List.of(ofNode("overwriting dead records")) : List.copyOf(found);
        return ready;
    }

    private Step stepReplica(String group) throws IOException {
        if (!site.stores(group)) {
            return Step.DONE;
        }
        if (site.isDeleted(group)) {
            return Step.waiting("removing the replica of a deleted namespace");
        }
        // A scheduled pass goes on erasing in the replica, in case its removal is delayed.
        if (snapshotPause.isEmpty() && site.hasLeftRegion(group)) {
            return Step.waiting("removing a replica outside the namespace's regions");
        }
        ErasableReplica replica = site.running(group).orElse(null);
        if (replica == null) {
            return Step.waiting("the replica is not running; see the node's log");
        }
        site.redactRepaired(group, replica);
        return erasures.compute(
                        group,
                        (same, begun) -> begun != null && begun.isOf(replica)
                                ? begun
                                : new ReplicaErasure(replica, snapshotPause, user))
                .step();
    }

    private Step stepSegments() throws IOException {
        if (segments == null) {
            site.eraser().release();
            segments = new ArrayDeque<>(site.eraser().segmentsToErase());
        }
        if (segments.isEmpty()) {
            site.eraser().saveProgress();
            return Step.DONE;
        }
        // A segment that fails goes to the end, so that it does not hold up the others.
        segments.addLast(segments.removeFirst());
        site.eraser().eraseDead(segments.getLast());
        segments.removeLast();
        return Step.working("overwriting dead records");
    }

    static PendingErasure ofNode(String reason) {
        return PendingErasure.newBuilder().setReason(reason).build();
    }
}
