package dev.skein.server.admin;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.RemoveNodeResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.MoveReplicas;
import dev.skein.proto.replication.v1.RemoveNode;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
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

    private static boolean isMember(ControlState state, String node) {
        return state.getNodesList().stream().anyMatch(each -> each.getNode().equals(node));
    }

    /** Says how far it has come. */
    CompletableFuture<RemoveNodeResponse> goOn(String node) {
        ControlState state = replication.control();
        if (!isMember(state, node)) {
            view.checkKnown(node);
            return CompletableFuture.completedFuture(REMOVED);
        }
        if (FeatureGate.level(state) < FeatureLevel.ELASTIC) {
            return goOnWithoutBalancer(node);
        }
        if (!state.getLeavingList().contains(node)) {
            return control.propose(ControlCommand.newBuilder()
                            .setSetLeaving(SetLeaving.newBuilder().setNode(node).setLeaving(true)))
                    .thenApply(leaving -> left(node));
        }
        RemoveNodeResponse left = left(node);
        return isFree(node, left)
                ? forget(node).exceptionally(notYet -> left)
                : CompletableFuture.completedFuture(left);
    }

    /** What is still on a node. */
    RemoveNodeResponse left(String node) {
        return RemoveNodeResponse.newBuilder()
                .setShardsLeft(view.shardsNeeding(node))
                .setSessionsLeft(view.sessionsOn(node))
                .build();
    }

    /** Whether no shard, no session and not the control group needs a node. */
    boolean isFree(String node, RemoveNodeResponse left) {
        return left.getShardsLeft() + left.getSessionsLeft() == 0 && !votes(node);
    }

    private boolean votes(String node) {
        return replication.controlReport().voters().contains(new NodeId(node));
    }

    /** Takes the node out of the control state, unless another caller has done so. */
    CompletableFuture<RemoveNodeResponse> forget(String node) {
        return control.propose(ControlCommand.newBuilder()
                        .setRemoveNode(RemoveNode.newBuilder().setNode(node)))
                .thenApply(gone -> REMOVED)
                .exceptionallyCompose(failure -> PeerErrors.ofWrite(failure).getReason() == Reason.REASON_NOT_FOUND
                        ? CompletableFuture.completedFuture(REMOVED)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Below feature level 5, the calls themselves move the replicas, and the control group keeps its voters. */
    private CompletableFuture<RemoveNodeResponse> goOnWithoutBalancer(String node) {
        if (votes(node)) {
            throw new ReplicationException(
                    Errors.of(
                            Reason.REASON_INVALID_ARGUMENT,
                            Checks.text(
                                    "node",
                                    node,
                                    "a node that is not a voter of the control group; removing a voter needs feature level 5")));
        }
        if (view.isPlaced(node)) {
            return control.propose(ControlCommand.newBuilder()
                            .setMoveReplicas(MoveReplicas.newBuilder().setNode(node)))
                    .thenApply(moving -> begun(node));
        }
        RemoveNodeResponse left = begun(node);
        return isFree(node, left) ? forget(node) : CompletableFuture.completedFuture(left);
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
