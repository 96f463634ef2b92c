package dev.skein.server.admin;

import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.HoldRevocations;
import dev.skein.replication.Replication;
import dev.skein.replication.control.revocation.RevocationEdit;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.peer.ControlPlane;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps revocations from expiring while this node or one of its gateways accepts tokens of unlimited lifetime. Issuers
 * are configured per node, so the control group learns of them through a lease, which this task renews once a day.
 * Owned by the housekeeping thread.
 */
public final class RevocationHold implements Runnable {

    public static final long CHECK_MILLIS = 1_000;

    private static final long RENEW_BELOW_MS = RevocationEdit.KEPT_MS - TimeUnit.DAYS.toMillis(1);

    private final Replication replication;
    private final ControlPlane control;
    private final BooleanSupplier needed;
    private CompletableFuture<?> renewal = CompletableFuture.completedFuture(null);

    public RevocationHold(Replication replication, ControlPlane control, BooleanSupplier needed) {
        this.replication = replication;
        this.control = control;
        this.needed = needed;
    }

    /** Whether a node has an issuer without {@code lifetimeMax}. */
    public static boolean isNeededBy(NodeConfig node) {
        return node.access().stream()
                .flatMap(access -> access.issuers().stream())
                .anyMatch(issuer -> issuer.claims().lifetimeMax().isEmpty());
    }

    /** The next run repeats a renewal that has failed. */
    @Override
    public void run() {
        ControlState state = replication.control();
        boolean due = state.hasRevocations()
                && state.getRevocations().getHeldUntilMs() - control.wallMillis() < RENEW_BELOW_MS;
        if (due && renewal.isDone() && needed.getAsBoolean()) {
            renewal = control.propose(
                    ControlCommand.newBuilder().setHoldRevocations(HoldRevocations.getDefaultInstance()));
        }
    }
}
