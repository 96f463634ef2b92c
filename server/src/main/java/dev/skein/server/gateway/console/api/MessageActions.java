package dev.skein.server.gateway.console.api;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.audit.Audit;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.RoomChanges;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Publishes, deletes, purges and changes participants for the message browser. The audit log records each attempt, and
 * never its payload. One that lacks the permission on its channel is recorded only for the cluster's admins, because
 * others could fill the log with them. Thread-safe.
 */
final class MessageActions {

    /** Selects the server's default. */
    private static final int DEFAULT_TIMEOUT = 0;

    private static final List<String> ROOM_ACTIONS = List.of("add", "remove", "set_role", "mute", "ban", "unban");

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
        String details = "channel=" + channel + " bytes=" + body.getPayload().size();
        return publish(section(channel, body), operator, operator.action("channel.publish", channel, details));
    }

    /** Applies an {@code action} to a {@code user} of a room. A retry with the same {@code id} is deduplicated. */
    CompletableFuture<ObjectNode> changeRoom(Arguments arguments, Operator operator) {
        arguments.allowOnly("channel", "id", "action", "user", "role", "muteMs");
        String channel = channel(arguments);
        RoomChange change = roomChange(arguments);
        MessageBody body = MessageBody.newBuilder()
                .setMessageId(id(arguments))
                .setChange(
                        Change.newBuilder().setKind(ChangeKind.CHANGE_KIND_ROOM).setRoom(change))
                .build();
        String details = "channel=" + channel + " user=" + change.getUser()
                + (RoomChanges.isKnown(change.getRole()) ? " role=" + RoomChanges.word(change.getRole()) : "")
                + (change.getAction() == RoomAction.ROOM_ACTION_MUTE ? " mute_ms=" + change.getMuteMs() : "");
        String name = "room." + RoomChanges.word(change.getAction());
        return publish(section(channel, body), operator, operator.action(name, channel, details));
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
        admit(operator, Permission.PERMISSION_DELETE, channel);
        Audit.Action action = operator.action(name, channel, "channel=" + channel + " " + selection);
        return audit.record(action, services.deleter().prepare(operator.caller(), request))
                .thenApply(response -> MessageJson.object().put("messages", response.getMessages()));
    }

    private CompletableFuture<ObjectNode> publish(SectionView section, Operator operator, Audit.Action action) {
        admit(operator, Permission.PERMISSION_PUBLISH, section.channel(0));
        PublishPermit permit = PublishPermit.check(operator.caller(), section);
        Error denied = permit.denial();
        Loop loop = services.loops().here(0);
        Supplier<CompletableFuture<Receipt>> work = denied == null
                ? () -> publish(permit, loop)
                : () -> CompletableFuture.failedFuture(new ReplicationException(denied));
        return audit.record(action, work)
                .thenApply(receipt -> MessageJson.object()
                        .put("serial", receipt.getSerial())
                        .put("duplicate", receipt.getDuplicate()));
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

    private static void admit(Operator operator, Permission permission, String channel) {
        if (!operator.may(Caller::mayOperate)) {
            operator.require(caller -> caller.may(permission, channel));
            operator.require(Caller::takeAdminCall);
        }
    }

    private static DeleteMessagesRequest.Builder deletion(Arguments arguments) {
        return DeleteMessagesRequest.newBuilder().setChannel(channel(arguments)).setEpoch(arguments.epoch());
    }

    private static String channel(Arguments arguments) {
        return ChannelName.parse(arguments.requiredText("channel")).full();
    }

    /** Without an id, a publish could not be resent after a leader change. */
    private static String id(Arguments arguments) {
        String id = arguments.text("id");
        return id.isEmpty() ? UUID.randomUUID().toString() : id;
    }

    private static RoomChange roomChange(Arguments arguments) {
        String action = arguments.requiredText("action");
        String role = arguments.text("role");
        Optional<RoomRole> known = RoomChanges.role(role);
        Checks.check(
                ROOM_ACTIONS.contains(action), "action", Printable.excerpt(action), String.join(", ", ROOM_ACTIONS));
        Checks.check(role.isEmpty() || known.isPresent(), "role", Printable.excerpt(role), RoomChanges.ROLES);
        return RoomChange.newBuilder()
                .setAction(RoomChanges.action(action).orElseThrow())
                .setUser(arguments.requiredText("user"))
                .setRole(known.orElse(RoomRole.ROOM_ROLE_UNSPECIFIED))
                .setMuteMs(arguments.number("muteMs", 0).orElse(0))
                .build();
    }

    private static MessageBody body(Arguments arguments) {
        MessageBody.Builder body = MessageBody.newBuilder()
                .setMessageId(id(arguments))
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
