package dev.skein.server.gateway.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.edge.v1.ApiCommand;
import dev.skein.proto.edge.v1.ApiRoom;
import dev.skein.proto.edge.v1.Command;
import dev.skein.server.gateway.api.AdminApi;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** JSON schemas of proto messages, in the gateway's mapping ({@code JsonFields}). Those of the admin API are in protobuf's own, and their names begin with {@link #ADMIN}. */
final class ProtoSchemas {

    static final String PREFIX = "#/components/schemas/";
    static final String ADMIN = "Admin";

    private static final Set<FileDescriptor> ADMIN_FILES = AdminApi.METHODS.values().stream()
            .map(method -> rpc(method).getFile())
            .flatMap(file -> Stream.concat(Stream.of(file), file.getDependencies().stream()))
            .collect(Collectors.toSet());

    /** The gateway has these enums as words, in strings with these names. */
    private static final Map<String, List<String>> WORDS = Map.of(
            "kind",
                    Stream.of(ChangeKind.values())
                            .filter(ChangeKinds::isKnown)
                            .map(ChangeKinds::word)
                            .toList(),
            "action",
                    Stream.of(RoomAction.values())
                            .filter(RoomChanges::isKnown)
                            .map(RoomChanges::word)
                            .toList(),
            "role",
                    Stream.of(RoomRole.values())
                            .filter(RoomChanges::isKnown)
                            .map(RoomChanges::word)
                            .toList());

    private static final List<Descriptor> MESSAGES = Stream.of(
                    ApiCommand.getDescriptor(),
                    ApiRoom.getDescriptor(),
                    Command.getDescriptor(),
                    EraseUserRequest.getDescriptor())
            .flatMap(message -> message.getFile().getMessageTypes().stream())
            .toList();

    private ProtoSchemas() {}

    static ObjectNode reference(String name) {
        return JsonNodeFactory.instance.objectNode().put("$ref", PREFIX + name);
    }

    static ObjectNode type(String name) {
        return JsonNodeFactory.instance.objectNode().put("type", name);
    }

    static MethodDescriptor rpc(io.grpc.MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
    }

    static ObjectNode of(String name) throws IOException {
        boolean admin = name.startsWith(ADMIN);
        String own = admin ? name.substring(ADMIN.length()) : name;
        Optional<EnumDescriptor> constants = ADMIN_FILES.stream()
                .map(file -> file.findEnumTypeByName(own))
                .filter(found -> admin && found != null)
                .findFirst();
        if (constants.isPresent()) {
            ObjectNode schema =
                    described(type("string"), ProtoComments.of(constants.get().getFile(), "enum " + own + " "));
            constants
                    .get()
                    .getValues()
                    .forEach(value -> schema.withArrayProperty("enum").add(value.getName()));
            return schema;
        }
        Descriptor message = (admin
                        ? ADMIN_FILES.stream().flatMap(file -> file.getMessageTypes().stream())
                        : MESSAGES.stream())
                .filter(each -> each.getName().equals(own))
                .findFirst()
                .orElseThrow(() -> new AssertionError("schema: " + name + " (expected: a message of the API)"));
        ObjectNode schema = described(type("object"), ProtoComments.of(message));
        ObjectNode properties = schema.putObject("properties");
        for (FieldDescriptor field : message.getFields()) {
            properties.set(field.getName(), described(field(field, admin), ProtoComments.of(field)));
            if (admin && own.endsWith("Response") && !field.hasPresence()) {
                schema.withArrayProperty("required").add(field.getName());
            }
        }
        return schema;
    }

    private static ObjectNode field(FieldDescriptor field, boolean admin) {
        if (field.isMapField()) {
            return type("object")
                    .set("additionalProperties", value(field.getMessageType().findFieldByName("value"), admin));
        }
        return field.isRepeated() ? type("array").set("items", value(field, admin)) : value(field, admin);
    }

    private static ObjectNode value(FieldDescriptor field, boolean admin) {
        return switch (field.getType()) {
            case STRING -> {
                ObjectNode text = type("string");
                if (!admin) {
                    WORDS.getOrDefault(field.getName(), List.of())
                            .forEach(word -> text.withArrayProperty("enum").add(word));
                }
                yield text;
            }
            case BOOL -> type("boolean");
            case DOUBLE -> type("number");
            case INT32 -> type("integer").put("format", "int32");
            case UINT32 -> type("integer").put("format", "int64").put("minimum", 0);
            case INT64 -> admin ? reference("Int64") : type("integer").put("format", "int64");
            case UINT64, FIXED64 ->
                admin
                        ? reference("Int64")
                        : type("integer").put("format", "int64").put("minimum", 0);
            case BYTES ->
                admin
                        ? type("string").put("contentEncoding", "base64")
                        : JsonNodeFactory.instance.objectNode().put("description", "Any JSON value.");
            case MESSAGE ->
                reference((admin ? ADMIN : "") + field.getMessageType().getName());
            case ENUM -> reference(ADMIN + field.getEnumType().getName());
            default -> throw new AssertionError(field.getFullName() + ": no schema for " + field.getType());
        };
    }

    private static ObjectNode described(ObjectNode schema, String comment) {
        return comment.isEmpty() ? schema : schema.put("description", comment);
    }
}
