package dev.skein.server.admin;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.SmallCluster;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a namespace that was created on too few nodes its full set of replicas, once enough nodes have joined. Runs on
 * the house thread, and acts only on the control group's leader. From feature level 5 on the balancer does this.
 */
public final class ReplicaGrowth implements Runnable {

    public static final long CHECK_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(ReplicaGrowth.class);

    private final Replication replication;
    private final ControlPlane control;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private long checkedVersion = -1;
    private volatile String lastFailure = "";

    public ReplicaGrowth(Replication replication, ControlPlane control) {
        this.replication = replication;
        this.control = control;
    }

    @Override
    public void run() {
        ControlState state = replication.control();
        if (FeatureGate.level(state) >= FeatureLevel.ELASTIC
                || !attempt.isDone()
                || !control.leads()
                || state.getVersion() == checkedVersion) {
            return;
        }
        state.getNamespacesList().stream()
                .filter(namespace -> SmallCluster.isOutgrown(namespace, state.getNodesList()))
                .findFirst()
                .ifPresentOrElse(namespace -> grow(namespace.getSpec()), () -> checkedVersion = state.getVersion());
    }

    /** Setting the home region, even to its present value, places the shards again. */
    private void grow(NamespaceSpec spec) {
        AlterNamespaceRequest.Builder change =
                AlterNamespaceRequest.newBuilder().setName(spec.getName()).setHomeRegion(spec.getHomeRegion());
        attempt = control.propose(ControlCommand.newBuilder().setAlterNamespace(change))
                .whenComplete((nothing, failure) -> report(spec, failure));
    }

    private void report(NamespaceSpec spec, @Nullable Throwable failure) {
        if (failure == null) {
            log.info("namespace {} is being replicated as its survival goal asks", spec.getName());
            return;
        }
        String cause = PeerErrors.ofWrite(failure).getText();
        if (!cause.equals(lastFailure)) {
            lastFailure = cause;
            log.warn("namespace {} cannot meet its survival goal yet: {}", spec.getName(), cause);
        }
    }
}
