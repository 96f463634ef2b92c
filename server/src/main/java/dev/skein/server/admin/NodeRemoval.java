package dev.skein.server.admin;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.RemoveNodeResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.MoveReplicas;
import dev.skein.proto.replication.v1.RemoveNode;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.server.status.ClusterView;
import dev.skein.wire.Errors;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a node out of the cluster for good. Each call does what can be done by then, so that whoever wants it asks again until nothing is left. */
final class NodeRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRemoval.class);

    private static final RemoveNodeResponse REMOVED =
            RemoveNodeResponse.newBuilder().setRemoved(true).build();

    private final Replication replication;
    private final ControlPlane control;
    private final ClusterView view;
    private final RemoteDrain drain;

    NodeRemoval(Replication replication, ControlPlane control, ClusterView view, RemoteDrain drain) {
        this.replication = replication;
        this.control = control;
        this.view = view;
        this.drain = drain;
    }

    /** Says how far it has come. */
    CompletableFuture<RemoveNodeResponse> goOn(String node) {
        boolean isMember = replication.control().getNodesList().stream()
                .anyMatch(each -> each.getNode().equals(node));
        if (!isMember) {
            view.checkKnown(node);
            return CompletableFuture.completedFuture(REMOVED);
        }
        if (replication.controlReport().voters().contains(new NodeId(node))) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text(
                            "node",
                            node,
                            "a node that is not a voter of the control group; to replace a voter, start"
                                    + " another machine with the same id")));
        }
        if (view.isPlaced(node)) {
            return control.propose(ControlCommand.newBuilder()
                            .setMoveReplicas(MoveReplicas.newBuilder().setNode(node)))
                    .thenApply(moving -> begun(node));
        }
        RemoveNodeResponse left = begun(node);
        return left.getShardsLeft() + left.getSessionsLeft() > 0
                ? CompletableFuture.completedFuture(left)
                : control.propose(ControlCommand.newBuilder()
                                .setRemoveNode(RemoveNode.newBuilder().setNode(node)))
                        .thenApply(gone -> REMOVED);
    }

    /** Nothing stands in the way: it sends its sessions away, too. Nobody waits for one that is dead and can't be told. */
    private RemoveNodeResponse begun(String node) {
        int sessions = view.sessionsOn(node);
        try {
            drain.drain(DrainRequest.newBuilder().setNode(node).build());
        } catch (ReplicationException unreachable) {
            LOG.debug("the drain request did not reach {}: {}", node, unreachable.getMessage());
        }
        return RemoveNodeResponse.newBuilder()
                .setShardsLeft(view.shardsNeeding(node))
                .setSessionsLeft(sessions)
                .build();
    }
}
