package dev.skein.replication.erasure;

import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.proto.replication.v1.EraseOnNodeResponse;
import dev.skein.proto.replication.v1.NodeErasureGrpc;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts an erasure on this node, and reports how far it is. Never blocks. */
public final class NodeErasureService extends NodeErasureGrpc.NodeErasureImplBase {

    private final Supplier<Optional<NodeEraser>> eraser;
    private final Supplier<Optional<String>> quarantined;

    /**
     * The service.
     *
     * @param eraser empty while the node starts, and on a quarantined node
     */
    public NodeErasureService(Supplier<Optional<NodeEraser>> eraser, Supplier<Optional<String>> quarantined) {
        this.eraser = eraser;
        this.quarantined = quarantined;
    }

    @Override
    public void eraseOnNode(EraseOnNodeRequest request, StreamObserver<EraseOnNodeResponse> caller) {
        List<PendingErasure> pending =
                eraser.get().map(present -> present.hurry(request)).orElseGet(this::notRunning);
        caller.onNext(EraseOnNodeResponse.newBuilder().addAllPending(pending).build());
        caller.onCompleted();
    }

    private List<PendingErasure> notRunning() {
        return List.of(ErasurePass.ofNode(
                quarantined.get().isPresent()
                        ? "quarantined: it erases nothing until its data directory is wiped"
                        : "the node is starting"));
    }
}
