package dev.skein.server.gateway.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.edge.v1.ApiBatchRequest;
import dev.skein.proto.edge.v1.ApiChange;
import dev.skein.proto.edge.v1.ApiCommand;
import dev.skein.proto.edge.v1.ApiDeleteRequest;
import dev.skein.proto.edge.v1.ApiDisconnectRequest;
import dev.skein.proto.edge.v1.ApiHistoryRemoveRequest;
import dev.skein.proto.edge.v1.ApiRefreshRequest;
import dev.skein.proto.edge.v1.ApiRevokeTokensRequest;
import dev.skein.proto.edge.v1.ApiUnsubscribeRequest;
import dev.skein.proto.edge.v1.Disconnect;
import dev.skein.server.gateway.protocol.JsonFields;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a call that removes messages, subscriptions or sessions if it has a field that would be ignored: the sender
 * may have meant that field to narrow the call. Other calls ignore unknown fields, as Centrifugo does. An instance
 * reads one JSON request.
 */
final class DestructiveCalls implements JsonFields.Names {

    private static final Map<String, Descriptor> REQUESTS = Map.of(
            "history_remove",
            ApiHistoryRemoveRequest.getDescriptor(),
            "delete",
            ApiDeleteRequest.getDescriptor(),
            "revoke_tokens",
            ApiRevokeTokensRequest.getDescriptor(),
            "erase_user",
            EraseUserRequest.getDescriptor(),
            "unsubscribe",
            ApiUnsubscribeRequest.getDescriptor(),
            "disconnect",
            ApiDisconnectRequest.getDescriptor(),
            "refresh",
            ApiRefreshRequest.getDescriptor());

    // In a batch, a stray field may come before the command that makes the request destructive.
    private boolean destructive;
    private @Nullable String strayField;

    static boolean isDestructive(String method) {
        return REQUESTS.containsKey(method);
    }

    /** Why a request that came over gRPC is refused; empty if it is not. */
    static Optional<String> refusal(Message request) {
        Descriptor type = request.getDescriptorForType();
        return REQUESTS.containsValue(type)
                ? request.getUnknownFields().asMap().keySet().stream()
                        .findFirst()
                        .map(number -> JsonFields.unknown("number " + number, type))
                : Optional.empty();
    }

    /** @throws IllegalArgumentException if the request is refused */
    @Override
    public @Nullable FieldDescriptor find(MessageOrBuilder into, String name, boolean isNull) {
        Descriptor type = into.getDescriptorForType();
        FieldDescriptor field = type.findFieldByName(name);
        if (isNull) {
            return field;
        }
        boolean inBatch = type.equals(ApiBatchRequest.getDescriptor()) || type.equals(ApiCommand.getDescriptor());
        // Libraries for older Centrifugo versions send disconnect.reconnect, which the code has replaced.
        boolean inCall = REQUESTS.containsValue(type)
                || type.equals(ApiChange.getDescriptor())
                || (type.equals(Disconnect.getDescriptor()) && !name.equals("reconnect"));
        destructive |= inCall || (inBatch && isDestructive(name));
        if ((inCall || inBatch) && field == null) {
            strayField = JsonFields.unknown(name, type);
        } else if ((inCall || inBatch) && field != null && !field.isRepeated() && into.hasField(field)) {
            strayField = Checks.text(name, "given twice", "once");
        }
        if (destructive && strayField != null) {
            throw new IllegalArgumentException(strayField);
        }
        return field;
    }
}
