package dev.skein.server.consumer.letters;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.replication.ShardReplica;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the passes of one replica, one at a time, and only when there may be work. Thread-safe. */
final class ShardRelay {

    private static final Logger log = LoggerFactory.getLogger(ShardRelay.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int FAILURES_PER_WARNING = 60;

    private final ShardReplica replica;
    private final MessagingServices messaging;
    private final LetterCommands commands;
    private final ControlPlane controlPlane;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    // Guarded by this: what the last complete pass began with, and the failed passes since.
    private long appliedIndex;
    private long controlVersion;
    private long namespaceDeletions;
    private long nextExpiryMillis;
    private int failures;
    private long failedNanos;

    ShardRelay(ShardReplica replica, MessagingServices messaging, LetterCommands commands, ControlPlane controlPlane) {
        this.controlPlane = controlPlane;
        this.replica = replica;
        this.messaging = messaging;
        this.commands = commands;
    }

    /** Does not block. */
    void schedule(Executor threads) {
        if (scheduled.compareAndSet(false, true)) {
            CompletableFuture.runAsync(this::passIfDue, threads).whenComplete((done, failure) -> {
                scheduled.set(false);
                if (failure != null && replica.isLeader()) {
                    log.error("shard {}: the dead-letter relay failed and will retry", replica.shard(), failure);
                }
            });
        }
    }

    /** Finishes the work that concerns a namespace; returns its routes, or nothing if some of it failed. Blocks. */
    Optional<List<LetterRoute>> settle(String namespace) {
        ControlState state = control();
        boolean concerned = replica.shard().namespace().equals(namespace)
                || !routes(namespace).isEmpty()
                || LetterSources.open(state, replica.shard().namespace()).stream()
                        .flatMap(own -> Adoption.groups(state, own, replica.shard()).stream())
                        .anyMatch(group -> group.getNamespace().equals(namespace));
        return !concerned || pass() ? Optional.of(routes(namespace)) : Optional.empty();
    }

    /** The routes from and to a namespace. */
    List<LetterRoute> routes(String namespace) {
        return replica.letters().routes().stream()
                .filter(route -> route.getSource().equals(namespace)
                        || replica.shard().namespace().equals(namespace))
                .toList();
    }

    private synchronized void passIfDue() {
        boolean changed = replica.report().appliedIndex() != appliedIndex
                || control().getVersion() != controlVersion
                || (nextExpiryMillis != 0
                        && nextExpiryMillis <= replica.letters().nowMillis());
        if (failures == 0 ? changed : messaging.parts().time().nanoTime() - failedNanos >= RETRY_NANOS) {
            pass();
        }
    }

    /** Returns whether all work that was there at its beginning is done. */
    private synchronized boolean pass() {
        ControlState state = control();
        long index = replica.report().appliedIndex();
        LetterSummary summary = replica.letters().summary();
        Namespace own = LetterSources.open(state, replica.shard().namespace()).orElse(null);
        if (own == null || summary.getSinceMs() == 0) {
            return false;
        }
        Pass pass = new Pass(replica, state, own, commands, new ArrayList<>());
        pass.attempt(new Retractions(pass)::run);
        new Adoption(pass, messaging.fanout().reads()).run();
        new RouteUpkeep(pass, controlPlane).run();
        if (state.getNamespaceDeletions() != namespaceDeletions && pass.attempt(new Retractions(pass)::dropOrphans)) {
            namespaceDeletions = state.getNamespaceDeletions();
        }
        if (!pass.failures().isEmpty()) {
            failed(pass.failures().get(0));
            return false;
        }
        appliedIndex = index;
        controlVersion = state.getVersion();
        nextExpiryMillis = summary.getNextExpiryMs();
        failures = 0;
        return true;
    }

    private void failed(Throwable failure) {
        failedNanos = messaging.parts().time().nanoTime();
        if (++failures % FAILURES_PER_WARNING == 0) {
            log.warn("shard {}: the removal of dead letters is delayed: {}", replica.shard(), failure.getMessage());
        }
    }

    private ControlState control() {
        return messaging.parts().replication().control();
    }
}
