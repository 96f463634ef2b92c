package dev.skein.server.admin.stateless;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.admin.v1.SnapshotResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.Reply;
import dev.skein.wire.Errors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.function.Consumer;

/** The admin RPCs that concern the called node itself. A gateway relays all others. Thread-safe. */
public final class GatewayAdmin {

    private final ClusterView view;
    private final Consumer<Boolean> draining;

    public GatewayAdmin(ClusterView view, Consumer<Boolean> draining) {
        this.view = view;
        this.draining = draining;
    }

    /** Drain, which a storage node forwards after it has authorized and audited the call. */
    public ServerServiceDefinition forPeers() {
        return ServerServiceDefinition.builder(AdminGrpc.SERVICE_NAME)
                .addMethod(
                        AdminGrpc.getDrainMethod(),
                        ServerCalls.asyncUnaryCall((request, caller) -> Reply.now(caller, () -> drain(request))))
                .build();
    }

    /** The calls about the node's own replicas, of which there are none. */
    public ServerServiceDefinition forClients() {
        Error noReplica =
                Errors.of(Reason.REASON_NO_REPLICA, Checks.text("node", view.self(), "a storage node, not a gateway"));
        return ServerServiceDefinition.builder(AdminGrpc.SERVICE_NAME)
                .addMethod(
                        AdminGrpc.getSnapshotMethod(),
                        ServerCalls.asyncUnaryCall(
                                (request, caller) -> Reply.now(caller, SnapshotResponse::getDefaultInstance)))
                .addMethod(
                        AdminGrpc.getDumpReplicaMethod(),
                        ServerCalls.asyncServerStreamingCall(
                                (request, caller) -> caller.onError(Errors.toStatus(noReplica))))
                .build();
    }

    private DrainResponse drain(DrainRequest request) {
        String self = view.self().value();
        Checks.check(request.getNode().equals(self), "node", request.getNode(), "this node, " + self);
        draining.accept(!request.getUndo());
        return view.drainProgress();
    }
}
