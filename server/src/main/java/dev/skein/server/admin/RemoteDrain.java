package dev.skein.server.admin;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.Forwarded;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Drains this node, or asks the node that is meant to drain itself. */
public final class RemoteDrain {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeId self;
    private final Consumer<Boolean> here;
    private final ClusterView view;
    private final PeerCalls peers;

    /** @param here carries the wish out on this node */
    public RemoteDrain(NodeId self, Consumer<Boolean> here, ClusterView view, PeerCalls peers) {
        this.self = self;
        this.here = here;
        this.view = view;
        this.peers = peers;
    }

    /** Starts or ends a drain, and reports what is left. */
    public CompletableFuture<DrainResponse> drain(DrainRequest request) {
        String node = request.getNode().isEmpty() ? self.value() : request.getNode();
        if (node.equals(self.value())) {
            here.accept(!request.getUndo());
            return CompletableFuture.completedFuture(view.drainProgress());
        }
        view.checkKnown(node);
        if (Forwarded.isCurrent()) {
            throw refusal(Checks.text("node", node, "this node, " + self));
        }
        if (!peers.knows(new NodeId(node))) {
            throw refusal(Checks.text("node", node, "a node whose address is known"));
        }
        return peers.atNode(
                new NodeId(node),
                PeerCall.write(TIMEOUT, peer -> peer.forward(AdminGrpc.getDrainMethod(), request, self)));
    }

    private static ReplicationException refusal(String text) {
        return new ReplicationException(Errors.of(Reason.REASON_NOT_FOUND, text));
    }
}
