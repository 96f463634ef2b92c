package dev.skein.server.admin;

import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.ControlPlane;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes removals without a caller. A leaving node drains itself once its replicas have moved, also after a restart,
 * and the control leader forgets each leaving node that nobody needs any more. Runs on the house thread.
 */
public final class Departures implements Runnable {

    public static final long CHECK_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);

    private final Replication replication;
    private final ControlPlane control;
    private final ClusterView view;
    private final RemoteDrain drain;
    private final NodeRemoval removal;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private boolean drained;

    public Departures(Replication replication, ControlPlane control, ClusterView view, RemoteDrain drain) {
        this.replication = replication;
        this.control = control;
        this.view = view;
        this.drain = drain;
        this.removal = new NodeRemoval(replication, control, view);
    }

    @Override
    public void run() {
        ControlState state = replication.control();
        drainIfLeaving(state);
        if (control.leads() && attempt.isDone()) {
            state.getLeavingList().stream()
                    .filter(node -> !view.isPlaced(node) && removal.isFree(node, removal.left(node)))
                    .findFirst()
                    .ifPresent(this::forget);
        }
    }

    /** Sessions that moved earlier would reach a node that is still copying their shards, and would stall there. */
    private void drainIfLeaving(ControlState state) {
        String self = view.self().value();
        boolean leaving = replication.isRemoved()
                || (state.getLeavingList().contains(self) && (drained || view.shardsNeeding(self) == 0));
        if (leaving || drained) {
            drained = leaving;
            drain.drain(DrainRequest.newBuilder().setUndo(!leaving).build());
        }
    }

    private void forget(String node) {
        attempt = removal.forget(node).whenComplete((removed, failure) -> {
            if (failure == null) {
                LOG.info("node {} is removed from the cluster", node);
            } else {
                LOG.debug("node {} is not removed yet: {}", node, failure.getMessage());
            }
        });
    }
}
