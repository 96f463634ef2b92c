package dev.skein.server.admin;

import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.replication.Replication;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;

/** Makes this node the coordinator of a forced recovery, which continues if the caller goes away. */
public final class RecoveryService extends RecoveryGrpc.RecoveryImplBase {

    private final Replication replication;

    public RecoveryService(Replication replication) {
        this.replication = replication;
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<RecoverResponse> response) {
        Reply.async(response, () -> replication.recover(request));
    }
}
