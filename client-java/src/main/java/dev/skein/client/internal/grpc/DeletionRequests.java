package dev.skein.client.internal.grpc;

import com.google.protobuf.ByteString;
import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.Deletions;
import dev.skein.client.internal.core.Channel;
import dev.skein.client.internal.core.EncodedMessages;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.SerialRange;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends deletions. Each has a request id, so that it is safe to repeat. */
public final class DeletionRequests implements Deletions {

    private final AdminCalls calls;

    public DeletionRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<DeletionResult> preview(Deletion deletion) {
        return send(request(deletion).setDryRun(true).build());
    }

    @Override
    public CompletableFuture<DeletionResult> delete(Deletion deletion) {
        return send(request(deletion)
                .setRequestId(ByteString.copyFromUtf8(UUID.randomUUID().toString()))
                .build());
    }

    private CompletableFuture<DeletionResult> send(DeleteMessagesRequest request) {
        return calls.<DeleteMessagesResponse>send(
                        true,
                        (via, millis, answer) -> DeletionGrpc.newStub(via)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .deleteMessages(request, answer))
                .thenApply(DeletionRequests::result);
    }

    private static DeleteMessagesRequest.Builder request(Deletion deletion) {
        DeleteMessagesRequest.Builder request = DeleteMessagesRequest.newBuilder()
                .setChannel(Channel.parse(deletion.channel()).full())
                .setEpoch(deletion.epoch().orElse(0));
        deletion.notice().map(EncodedMessages::body).ifPresent(request::setNotice);
        return switch (deletion.selection()) {
            case Deletion.Serials serials ->
                request.setSerials(
                        SerialRange.newBuilder().setFirst(serials.first()).setLast(serials.last()));
            case Deletion.BeforeSerial before -> request.setBeforeSerial(before.serial());
            case Deletion.BeforeTime before ->
                request.setBeforeTimeMs(before.time().toEpochMilli());
            case Deletion.All _ -> request.setAll(true);
        };
    }

    private static DeletionResult result(DeleteMessagesResponse response) {
        return new DeletionResult(
                response.getChannel(),
                response.getEpoch(),
                response.getFirstSerial(),
                response.getLastSerial(),
                response.getMessages(),
                response.getNoticeSerial() == 0 ? OptionalLong.empty() : OptionalLong.of(response.getNoticeSerial()));
    }
}
