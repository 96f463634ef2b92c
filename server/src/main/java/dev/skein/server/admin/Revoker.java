package dev.skein.server.admin;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.replication.group.ClusterClock;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.ControlPlane;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Revokes keys and tokens for every front end. A revocation succeeds once all nodes enforce it. Otherwise it stays
 * stored, and fails with REVOCATION_PENDING. Futures fail with {@link ReplicationException}. Thread-safe.
 */
public record Revoker(Replication replication, ControlPlane control, ControlSpread spread, ClusterClock clock) {

    /** The Java client repeats a call after four seconds, so the nodes must be named before that. */
    private static final Duration SPREAD_TIMEOUT = Duration.ofSeconds(3);

    /** Completes with whether the cluster had the key, now or before an earlier revocation. */
    public CompletableFuture<Boolean> revokeKey(String id) {
        boolean present = replication.control().getKeysList().stream()
                .anyMatch(stored -> stored.getKey().getId().equals(id));
        return everywhere(control.propose(ControlCommand.newBuilder().setRevokeKey(id)))
                .thenApply(
                        done -> present || Revocations.of(replication.control()).hasRemovedKey(id));
    }

    public CompletableFuture<Void> revokeTokens(TokenRevocation revocation) {
        return everywhere(store(revocation));
    }

    /** Revokes tokens for a caller that waits for the nodes itself. */
    public CompletableFuture<Void> store(TokenRevocation revocation) {
        if (!revocation.getNamespace().isEmpty()) {
            NamespaceLifecycle.require(replication.control(), revocation.getNamespace());
        }
        if (!revocation.getSubject().isEmpty() && revocation.getBeforeMs() == 0 && clock.mayBeBehind()) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_CLOCK_IN_DOUBT,
                    Checks.text("clocks of the nodes", "more than a second apart", "in agreement, to date a ban")));
        }
        return control.propose(ControlCommand.newBuilder().setRevokeTokens(revocation));
    }

    /** Nodes of earlier releases cannot confirm. */
    private CompletableFuture<Void> everywhere(CompletableFuture<Void> stored) {
        return Blocking.run(() -> {
            stored.join();
            ControlState state = replication.control();
            if (FeatureGate.level(state) >= FeatureLevel.SAFE_DEFAULTS) {
                requireNone(spread.await(state, SPREAD_TIMEOUT));
            }
        });
    }

    private static void requireNone(List<String> unconfirmed) {
        if (!unconfirmed.isEmpty()) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_REVOCATION_PENDING,
                    Checks.text("nodes that have not confirmed the revocation", String.join(", ", unconfirmed), "none")
                            + "; it is stored, and they apply it when they reach the control group",
                    Map.of("nodes", String.join(",", unconfirmed))));
        }
    }
}
