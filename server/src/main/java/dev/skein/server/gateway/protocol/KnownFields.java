package dev.skein.server.gateway.protocol;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Refuses a field that a request does not have, or has twice: skipping it could do the opposite of what its sender
 * meant. A null counts as left out, and so does a field of Centrifugo's that could change nothing.
 */
public enum KnownFields implements JsonFields.Names {
    EXACT,
    /** As Centrifugo reads the responses of hooks. */
    IN_ANY_CASE;

    /** The code has replaced {@code reconnect}, no RPC method exists, and a version is refused. */
    private static final Set<String> WITHOUT_EFFECT =
            Set.of("Disconnect.reconnect", "RPCRequest.params", "HookResult.delta", "HookResult.version_epoch");

    private static final Set<String> WITHOUT_EFFECT_IF_FALSE = Set.of(
            "ApiSubscribeRequest.all_users",
            "ApiUnsubscribeRequest.all_users",
            "ApiDisconnectRequest.all_users",
            "ApiRefreshRequest.all_users");

    /** @throws IllegalArgumentException if the field is refused */
    @Override
    public @Nullable FieldDescriptor find(MessageOrBuilder into, String written, JsonToken value) {
        Descriptor type = into.getDescriptorForType();
        String name = this == EXACT ? written : written.toLowerCase(Locale.ROOT);
        FieldDescriptor field = type.findFieldByName(name);
        if (field == null && !changesNothing(type.getName() + "." + name, value)) {
            throw new IllegalArgumentException(unknown(written, type));
        }
        if (field != null && !field.isRepeated() && into.hasField(field)) {
            throw new IllegalArgumentException(Checks.text(name, "given twice", "once"));
        }
        return field;
    }

    /** Why a request that came as Protobuf is refused; empty if it is not. */
    public static Optional<String> refusal(Message request) {
        return request.getUnknownFields().asMap().keySet().stream()
                .findFirst()
                .map(number -> unknown("number " + number, request.getDescriptorForType()))
                .or(() -> request.getAllFields().values().stream()
                        .flatMap(value -> (value instanceof List<?> all ? all : List.of(value)).stream())
                        .flatMap(value -> value instanceof Message nested ? refusal(nested).stream() : Stream.empty())
                        .findFirst());
    }

    private static boolean changesNothing(String field, JsonToken value) {
        return value == JsonToken.VALUE_NULL
                || WITHOUT_EFFECT.contains(field)
                || (value == JsonToken.VALUE_FALSE && WITHOUT_EFFECT_IF_FALSE.contains(field));
    }

    private static String unknown(String name, Descriptor type) {
        String known = type.getFields().stream().map(FieldDescriptor::getName).collect(Collectors.joining(", "));
        return Checks.text("field", Printable.excerpt(name), known.isEmpty() ? "none" : "only " + known);
    }
}
