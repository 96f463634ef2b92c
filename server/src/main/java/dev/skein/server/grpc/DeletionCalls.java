package dev.skein.server.grpc;

import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.deletion.ChannelDeleter;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;

/** The Deletion service. Checks the permissions on the channel. Thread-safe. */
public final class DeletionCalls extends DeletionGrpc.DeletionImplBase {

    private final ChannelDeleter deleter;

    public DeletionCalls(ChannelDeleter deleter) {
        this.deleter = deleter;
    }

    @Override
    public void deleteMessages(DeleteMessagesRequest request, StreamObserver<DeleteMessagesResponse> out) {
        deleter.prepare(Caller.ofCall(), request).get().whenComplete((response, failure) -> {
            if (failure == null) {
                out.onNext(response);
                out.onCompleted();
            } else {
                out.onError(Errors.toStatus(PeerErrors.ofRead(failure)));
            }
        });
    }
}
