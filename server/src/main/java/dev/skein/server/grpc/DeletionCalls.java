package dev.skein.server.grpc;

import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.deletion.ChannelDeleter;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** The Deletion service. Checks the permissions on the channel. Thread-safe. */
public final class DeletionCalls extends DeletionGrpc.DeletionImplBase {

    private final ChannelDeleter deleter;

    public DeletionCalls(ChannelDeleter deleter) {
        this.deleter = deleter;
    }

    @Override
    public void deleteMessages(DeleteMessagesRequest request, StreamObserver<DeleteMessagesResponse> out) {
        Error denied = denial(Caller.ofCall(), request);
        if (denied != null) {
            out.onError(Errors.toStatus(denied));
            return;
        }
        deleter.delete(request).whenComplete((response, failure) -> {
            if (failure == null) {
                out.onNext(response);
                out.onCompleted();
            } else {
                out.onError(Errors.toStatus(PeerErrors.ofRead(failure)));
            }
        });
    }

    private static @Nullable Error denial(@Nullable Caller caller, DeleteMessagesRequest request) {
        if (caller == null) {
            return null;
        }
        Error denied = caller.may(Permission.PERMISSION_DELETE, request.getChannel());
        return denied == null && request.hasNotice() ? caller.mayPublish(ChannelDeleter.notice(request)) : denied;
    }
}
