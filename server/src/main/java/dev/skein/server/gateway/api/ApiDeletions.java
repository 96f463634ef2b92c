package dev.skein.server.gateway.api;

import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.edge.v1.ApiDeleteRequest;
import dev.skein.proto.edge.v1.ApiDeleteResult;
import dev.skein.proto.edge.v1.ApiHistoryRemoveRequest;
import dev.skein.proto.edge.v1.ApiHistoryRemoveResult;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.audit.Audit;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.peer.PeerErrors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The server API's calls that remove messages. Refused attempts are audited too. Called on event loops. */
record ApiDeletions(EdgeParts parts) {

    CompletableFuture<ApiAnswer> purge(Caller caller, ApiHistoryRemoveRequest request) {
        DeleteMessagesRequest purge =
                ofChannel(request.getChannel()).setAll(true).build();
        return run(
                caller, purge, "channel.purge", "history_remove", done -> ApiHistoryRemoveResult.getDefaultInstance());
    }

    CompletableFuture<ApiAnswer> delete(Caller caller, ApiDeleteRequest request) {
        long offset = request.getOffset();
        long epoch = Publications.epoch(request.getEpoch()).orElse(0);
        if (offset < 1) {
            return ApiAnswer.badRequest(Checks.text("offset", offset, "1 or more"));
        }
        if (epoch == 0 && !request.getEpoch().isEmpty()) {
            return ApiAnswer.badRequest(Checks.text(
                    "epoch", Printable.excerpt(request.getEpoch()), "one that publish or history has returned"));
        }
        DeleteMessagesRequest.Builder deletion = ofChannel(request.getChannel())
                .setSerials(SerialRange.newBuilder().setFirst(offset).setLast(offset))
                .setEpoch(epoch)
                .setRequestId(request.getIdempotencyKeyBytes());
        if (!request.getNotice().isEmpty()) {
            deletion.getNoticeBuilder().setPayload(request.getNotice());
        }
        return run(
                caller,
                deletion.build(),
                "channel.delete",
                "offset=" + offset,
                done -> ApiDeleteResult.newBuilder()
                        .setDeleted(done.getMessages() > 0)
                        .setNoticeOffset(done.getNoticeSerial())
                        .build());
    }

    private static DeleteMessagesRequest.Builder ofChannel(String written) {
        return DeleteMessagesRequest.newBuilder().setChannel(PrivateChannels.normalize(written));
    }

    private CompletableFuture<ApiAnswer> run(
            Caller caller,
            DeleteMessagesRequest request,
            String action,
            String details,
            Function<DeleteMessagesResponse, Message> result) {

        return parts.audit()
                .record(
                        Audit.Action.of(caller, caller.address(), action, request.getChannel(), details),
                        parts.deleter().prepare(caller, request))
                .handleAsync(
                        (done, failure) -> failure == null
                                ? new ApiAnswer.Result(result.apply(done))
                                : new ApiAnswer.Refused(Refusal.of(PeerErrors.ofRead(failure))),
                        parts.loops().here(0)::execute);
    }
}
