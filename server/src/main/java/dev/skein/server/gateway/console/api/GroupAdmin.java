package dev.skein.server.gateway.console.api;

import com.google.protobuf.MessageLite;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.FailingMessagesResponse;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ResetGroupRequest;
import dev.skein.server.admin.groups.GroupsService;
import dev.skein.server.admin.stateless.AdminRelay;
import dev.skein.server.audit.Audit;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/** How the console changes consumer groups: here on a storage node, and through one on a gateway. */
public record GroupAdmin(
        Call<FailingMessagesRequest, FailingMessagesResponse> retry,
        Call<FailingMessagesRequest, FailingMessagesResponse> skip,
        Call<ResetGroupRequest, ConsumerGroup> reset) {

    /** One audited request of an operator. */
    public interface Call<Q, A> {
        CompletableFuture<A> send(Q request, Operator operator);
    }

    public static GroupAdmin local(GroupsService groups, Audit audit) {
        return new GroupAdmin(
                (request, operator) ->
                        audit.record(action(operator, "group.retry", request), () -> groups.retry(request)),
                (request, operator) ->
                        audit.record(action(operator, "group.skip", request), () -> groups.skip(request)),
                (request, operator) -> audit.record(
                        operator.action(
                                "group.reset",
                                request.getName(),
                                "name=" + request.getName() + " start."
                                        + request.getStart().toString().strip().replace(": ", "=")),
                        () -> groups.reset(request)));
    }

    public static GroupAdmin relayed(AdminRelay relay) {
        return new GroupAdmin(
                through(relay, GroupsGrpc.getRetryMessagesMethod()),
                through(relay, GroupsGrpc.getSkipMessageMethod()),
                through(relay, GroupsGrpc.getResetGroupMethod()));
    }

    CompletableFuture<ObjectNode> retry(Arguments arguments, Operator operator) {
        return retry.send(selection(arguments), operator).thenApply(GroupAdmin::json);
    }

    CompletableFuture<ObjectNode> skip(Arguments arguments, Operator operator) {
        return skip.send(selection(arguments), operator).thenApply(GroupAdmin::json);
    }

    CompletableFuture<ObjectNode> reset(Arguments arguments, Operator operator) {
        String to = arguments.requiredText("to");
        GroupStart.Builder start = GroupStart.newBuilder();
        switch (to) {
            case "earliest" -> start.setEarliest(true);
            case "latest" -> start.setLatest(true);
            case "time" -> start.setSinceMs(arguments.requiredNumber("sinceMs", 0));
            default ->
                throw new IllegalArgumentException(
                        Checks.text("to", Printable.excerpt(to), "earliest, latest or time"));
        }
        if (start.hasSinceMs()) {
            arguments.allowOnly("name", "to", "sinceMs");
        } else {
            arguments.allowOnly("name", "to");
        }
        return reset.send(
                        ResetGroupRequest.newBuilder()
                                .setName(arguments.requiredText("name"))
                                .setStart(start)
                                .build(),
                        operator)
                .thenApply(group -> MessageJson.object());
    }

    private static FailingMessagesRequest selection(Arguments arguments) {
        arguments.allowOnly("name", "channel", "serial");
        return FailingMessagesRequest.newBuilder()
                .setName(arguments.requiredText("name"))
                .setChannel(arguments.text("channel"))
                .setSerial(arguments.number("serial", 1).orElse(0))
                .build();
    }

    private static ObjectNode json(FailingMessagesResponse response) {
        return MessageJson.object().put("messages", response.getMessages());
    }

    private static Audit.Action action(Operator operator, String name, FailingMessagesRequest request) {
        return operator.action(
                name,
                request.getChannel().isEmpty() ? request.getName() : request.getChannel(),
                "name=" + request.getName() + " channel=" + request.getChannel() + " serial=" + request.getSerial());
    }

    private static <Q extends MessageLite, A> Call<Q, A> through(AdminRelay relay, MethodDescriptor<Q, A> method) {
        return (request, operator) -> relay.call(method, request, operator.authorization(), operator.address());
    }
}
