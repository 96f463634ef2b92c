package dev.skein.server.admin;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.RemoveNodeResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.RemoveNode;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.Replication;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import java.util.concurrent.CompletableFuture;

/** Takes a node out of the cluster for good. Each call does what can be done by then, so that whoever wants it asks again until nothing is left. */
final class NodeRemoval {

    private static final RemoveNodeResponse REMOVED =
            RemoveNodeResponse.newBuilder().setRemoved(true).build();

    private final Replication replication;
    private final ControlPlane control;
    private final ClusterView view;

    NodeRemoval(Replication replication, ControlPlane control, ClusterView view) {
        this.replication = replication;
        this.control = control;
        this.view = view;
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
}
