package dev.skein.server.gateway.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.edge.v1.ApiCommand;
import dev.skein.proto.edge.v1.ApiRoom;
import dev.skein.proto.edge.v1.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** JSON schemas of proto messages, in the gateway's mapping ({@code JsonFields}), which is not protobuf's own. */
final class ProtoSchemas {

    static final String PREFIX = "#/components/schemas/";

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

    static ObjectNode of(String name) throws IOException {
        Descriptor message = MESSAGES.stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("schema: " + name + " (expected: a message of the API)"));
        String source = Files.readString(
                Path.of("../proto/src/main/proto", message.getFile().getName()));
        String declaration = "message " + name + " ";
        String body = source.substring(source.indexOf("\n" + declaration));
        ObjectNode schema = described(type("object"), source, declaration);
        ObjectNode properties = schema.putObject("properties");
        for (FieldDescriptor field : message.getFields()) {
            properties.set(field.getName(), described(field(field), body, " +\\w.* " + field.getName() + " = "));
        }
        return schema;
    }

    private static ObjectNode field(FieldDescriptor field) {
        if (field.isMapField()) {
            return type("object")
                    .set("additionalProperties", value(field.getMessageType().findFieldByName("value")));
        }
        return field.isRepeated() ? type("array").set("items", value(field)) : value(field);
    }

    private static ObjectNode value(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> type("string");
            case BOOL -> type("boolean");
            case INT32 -> type("integer").put("format", "int32");
            case INT64 -> type("integer").put("format", "int64");
            case UINT32, UINT64 -> type("integer").put("format", "int64").put("minimum", 0);
            case BYTES -> JsonNodeFactory.instance.objectNode().put("description", "Any JSON value.");
            case MESSAGE -> reference(field.getMessageType().getName());
            default -> throw new AssertionError(field.getFullName() + ": no schema for " + field.getType());
        };
    }

    /** Adds the comment above the first line that matches. Compiled descriptors have no comments. */
    private static ObjectNode described(ObjectNode schema, String source, String line) {
        Matcher found = Pattern.compile("(?m)^((?: *//.*\n)*)" + line).matcher(source);
        String comment =
                found.find() ? found.group(1).replaceAll("(^|\n) *//", "").strip() : "";
        return comment.isEmpty() ? schema : schema.put("description", comment);
    }
}
