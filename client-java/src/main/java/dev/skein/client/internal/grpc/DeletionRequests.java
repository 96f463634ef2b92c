package dev.skein.client.internal.grpc;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.Deletions;
import dev.skein.client.internal.core.Channel;
import dev.skein.client.internal.core.EncodedMessages;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.client.v1.MessageBody;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends deletions. Only requests that are safe to repeat go out: fixed serials, and a notice with a message id. */
public final class DeletionRequests implements Deletions {

    private final Requests requests;
    private final Duration timeout;

    public DeletionRequests(Requests requests, Duration timeout) {
        this.requests = requests;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<DeletionResult> preview(Deletion deletion) {
        return send(request(deletion).setDryRun(true).build());
    }

    @Override
    public CompletableFuture<DeletionResult> delete(Deletion deletion) {
        boolean fixed = deletion.selection() instanceof Deletion.Serials
                || deletion.selection() instanceof Deletion.BeforeSerial;
        return fixed
                ? send(request(deletion).build())
                : preview(deletion).thenCompose(preview -> delete(deletion.limitedTo(preview)));
    }

    private CompletableFuture<DeletionResult> send(DeleteMessagesRequest request) {
        return requests.<DeleteMessagesResponse>send(timeout, true, (via, millis, answer) -> DeletionGrpc.newStub(via)
                        .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                        .deleteMessages(request, answer))
                .thenApply(DeletionRequests::result);
    }

    private static DeleteMessagesRequest.Builder request(Deletion deletion) {
        DeleteMessagesRequest.Builder request = DeleteMessagesRequest.newBuilder()
                .setChannel(Channel.parse(deletion.channel()).full())
                .setEpoch(deletion.epoch().orElse(0));
        deletion.notice().map(DeletionRequests::notice).ifPresent(request::setNotice);
        if (deletion.selection() instanceof Deletion.Serials serials) {
            return request.setSerials(
                    SerialRange.newBuilder().setFirst(serials.first()).setLast(serials.last()));
        }
        if (deletion.selection() instanceof Deletion.BeforeSerial before) {
            return request.setBeforeSerial(before.serial());
        }
        if (deletion.selection() instanceof Deletion.BeforeTime before) {
            return request.setBeforeTimeMs(before.time().toEpochMilli());
        }
        return request.setAll(true);
    }

    private static MessageBody notice(OutgoingMessage message) {
        return EncodedMessages.body(
                message.messageId().isPresent()
                        ? message
                        : message.withMessageId(UUID.randomUUID().toString()));
    }

    private static DeletionResult result(DeleteMessagesResponse response) {
        return new DeletionResult(
                response.getChannel(),
                response.getEpoch(),
                response.getFirstSerial(),
                response.getLastSerial(),
                response.getMessages(),
                response.getNoticeSerial() == 0 ? OptionalLong.empty() : OptionalLong.of(response.getNoticeSerial()),
                response.getShard(),
                response.getIndex());
    }
}
