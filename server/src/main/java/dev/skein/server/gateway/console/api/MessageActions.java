package dev.skein.server.gateway.console.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.audit.Audit;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.SectionView;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes, deletes and purges for the message browser. The audit log records each attempt, also one that lacks the
 * permission on its channel, and never its payload. Thread-safe.
 */
final class MessageActions {

    /** Selects the server's default. */
    private static final int DEFAULT_TIMEOUT = 0;

    private final MessagingServices services;
    private final Audit audit;

    MessageActions(MessagingServices services, Audit audit) {
        this.services = services;
        this.audit = audit;
    }

    /** A retry with the same {@code id} is deduplicated. */
    CompletableFuture<ObjectNode> publish(Arguments arguments, Operator operator) {
        arguments.refuse("user", "change", "ttl_ms", "tags", "idempotency_key", "skip_history");
        String channel = channel(arguments);
        MessageBody body = body(arguments);
        PublishPermit permit = PublishPermit.check(operator.caller(), section(channel, body));
        String details = "channel=" + channel + " bytes=" + body.getPayload().size();
        Loop loop = services.loops().here(0);
        return audited(
                        operator.action("channel.publish", channel, details),
                        permit.denial(),
                        () -> publish(permit, loop))
                .thenApply(receipt -> MessageJson.object()
                        .put("serial", receipt.getSerial())
                        .put("duplicate", receipt.getDuplicate()));
    }

    /** Deletes the message with a {@code serial}. */
    CompletableFuture<ObjectNode> delete(Arguments arguments, Operator operator) {
        arguments.allowOnly("channel", "epoch", "serial");
        long serial = arguments.requiredNumber("serial", 1);
        DeleteMessagesRequest request = deletion(arguments)
                .setSerials(SerialRange.newBuilder().setFirst(serial).setLast(serial))
                .build();
        return remove(request, operator, "channel.delete", "serials.first=" + serial + " serials.last=" + serial);
    }

    /** Deletes all messages {@code before} a serial, which spares those that arrive while the operator confirms. */
    CompletableFuture<ObjectNode> purge(Arguments arguments, Operator operator) {
        arguments.allowOnly("channel", "epoch", "before");
        long before = arguments.requiredNumber("before", 1);
        DeleteMessagesRequest request =
                deletion(arguments).setBeforeSerial(before).build();
        return remove(request, operator, "channel.purge", "before_serial=" + before);
    }

    private CompletableFuture<ObjectNode> remove(
            DeleteMessagesRequest request, Operator operator, String name, String selection) {
        String channel = request.getChannel();
        Error denied = operator.denial(caller -> caller.may(Permission.PERMISSION_DELETE, channel));
        Audit.Action action = operator.action(name, channel, "channel=" + channel + " " + selection);
        return audited(action, denied, () -> services.deleter().delete(request))
                .thenApply(response -> MessageJson.object().put("messages", response.getMessages()));
    }

    private <T> CompletableFuture<T> audited(
            Audit.Action action, @Nullable Error denied, Supplier<CompletableFuture<T>> work) {
        return audit.record(
                action, denied == null ? work : () -> CompletableFuture.failedFuture(new ReplicationException(denied)));
    }

    private CompletableFuture<Receipt> publish(PublishPermit permit, Loop loop) {
        CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        loop.execute(() -> new Publisher(services.publishing(), loop).publish(permit, DEFAULT_TIMEOUT, outcome -> {
            if (outcome instanceof PublishOutcome.Accepted accepted) {
                receipt.complete(accepted.receipts().get(0));
            } else if (outcome instanceof PublishOutcome.Refused refused) {
                receipt.completeExceptionally(new ReplicationException(refused.error()));
            }
        }));
        return receipt;
    }

    private static DeleteMessagesRequest.Builder deletion(Arguments arguments) {
        return DeleteMessagesRequest.newBuilder().setChannel(channel(arguments)).setEpoch(arguments.epoch());
    }

    private static String channel(Arguments arguments) {
        return ChannelName.parse(arguments.requiredText("channel")).full();
    }

    private static MessageBody body(Arguments arguments) {
        String id = arguments.text("id");
        MessageBody.Builder body = MessageBody.newBuilder()
                // Without an id, the publish could not be resent after a leader change.
                .setMessageId(id.isEmpty() ? UUID.randomUUID().toString() : id)
                .setKey(arguments.text("key"))
                .setPayload(ByteString.copyFromUtf8(arguments.text("payload")));
        for (Arguments header : arguments.objects("headers")) {
            body.addHeaders(Header.newBuilder()
                    .setKey(header.text("name"))
                    .setValue(ByteString.copyFromUtf8(header.text("value"))));
        }
        return body.build();
    }

    private static SectionView section(String channel, MessageBody body) {
        return SectionView.of(Section.newBuilder()
                .addChannels(ChannelMessages.newBuilder().setChannel(channel).addMessages(body)));
    }
}
