package dev.skein.server.gateway.protocol;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.skein.proto.edge.v1.ApiChannel;
import dev.skein.proto.edge.v1.ApiChannelsResult;
import dev.skein.proto.edge.v1.ApiHistoryResult;
import dev.skein.proto.edge.v1.ApiInfoResult;
import dev.skein.proto.edge.v1.ApiNode;
import dev.skein.proto.edge.v1.ApiPublication;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.proto.edge.v1.HistoryResult;
import dev.skein.proto.edge.v1.PresenceResult;
import dev.skein.proto.edge.v1.PresenceStatsResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The protocol's messages as JSON objects: fields by their names, bytes as the JSON values that they are, whole numbers of any size as
 * numbers, fields of their default left out but for those that clients compare with.
 */
public final class JsonFields {

    /** Fields that are written even when empty or zero, as Centrifugo writes them. Its clients require them. */
    private static final Set<String> ALWAYS = Stream.of(
                    fields(ClientInfo.getDescriptor(), "user", "client"),
                    fields(PresenceResult.getDescriptor(), "presence"),
                    fields(PresenceStatsResult.getDescriptor(), "num_clients", "num_users"),
                    fields(HistoryResult.getDescriptor(), "publications", "epoch", "offset"),
                    fields(ApiHistoryResult.getDescriptor(), "publications", "epoch", "offset"),
                    fields(ApiPublication.getDescriptor(), "data"),
                    fields(ApiChannelsResult.getDescriptor(), "channels"),
                    fields(ApiChannel.getDescriptor(), "num_clients"),
                    fields(ApiInfoResult.getDescriptor(), "nodes"),
                    ApiNode.getDescriptor().getFields())
            .flatMap(List::stream)
            .map(FieldDescriptor::getFullName)
            .collect(Collectors.toUnmodifiableSet());

    /**
     * Skips unknown fields. Only for the commands of Centrifugo's client protocol, where a newer SDK offers a feature
     * by a new field and learns from the reply whether it got it. Everything else is read with {@link KnownFields}.
     */
    public static final Names SKIP_UNKNOWN =
            (into, name, value) -> into.getDescriptorForType().findFieldByName(name);

    /** Finds the field that a member of an object stands for. */
    public interface Names {
        /** Returns null to skip the member. {@code value} is the first token of its value. */
        @Nullable
        FieldDescriptor find(MessageOrBuilder into, String name, JsonToken value);
    }

    /** Jackson 2's defaults escape characters above U+FFFF, and keep a buffer for each thread. */
    private static final JsonFactory FACTORY =
            JsonFactory.builderWithJackson2Defaults().build();

    private JsonFields() {}

    static byte[] bytes(Message message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            writeMessage(out, message);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static List<FieldDescriptor> fields(Descriptor type, String... names) {
        return Stream.of(names).map(type::findFieldByName).toList();
    }

    /**
     * Reads an object whose beginning is the parser's present token.
     *
     * @param text what the parser reads
     */
    static void read(JsonParser parser, byte[] text, Message.Builder into, Names names) throws IOException {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            FieldDescriptor field = names.find(into, name, value);
            if (field == null || value == JsonToken.VALUE_NULL && !isBytes(field)) {
                parser.skipChildren();
            } else if (field.isMapField()) {
                readMap(parser, text, field, into, names);
            } else if (field.isRepeated()) {
                require(value == JsonToken.START_ARRAY, field);
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    into.addRepeatedField(field, value(parser, text, field, into, names));
                }
            } else {
                into.setField(field, value(parser, text, field, into, names));
            }
        }
    }

    private static void readMap(
            JsonParser parser, byte[] text, FieldDescriptor field, Message.Builder into, Names names)
            throws IOException {
        require(parser.currentToken() == JsonToken.START_OBJECT, field);
        FieldDescriptor keys = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor values = field.getMessageType().findFieldByNumber(2);
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            Message.Builder entry = into.newBuilderForField(field);
            entry.setField(keys, wellFormed(parser.currentName(), field));
            parser.nextToken();
            entry.setField(values, value(parser, text, values, entry, names));
            into.addRepeatedField(field, entry.build());
        }
    }

    /** The present value, of a field or of one of its elements. */
    private static Object value(JsonParser parser, byte[] text, FieldDescriptor field, Message.Builder of, Names names)
            throws IOException {
        if (field.getJavaType() != JavaType.MESSAGE) {
            return scalar(parser, text, field);
        }
        require(parser.currentToken() == JsonToken.START_OBJECT, field);
        Message.Builder nested = of.newBuilderForField(field);
        read(parser, text, nested, names);
        return nested.build();
    }

    private static Object scalar(JsonParser parser, byte[] text, FieldDescriptor field) throws IOException {
        if (isBytes(field)) {
            return raw(parser, text);
        }
        JsonToken token = parser.currentToken();
        switch (field.getJavaType()) {
            case STRING -> {
                require(token == JsonToken.VALUE_STRING, field);
                return wellFormed(parser.getString(), field);
            }
            case BOOLEAN -> {
                require(token.isBoolean(), field);
                return parser.getBooleanValue();
            }
            case INT -> {
                require(token == JsonToken.VALUE_NUMBER_INT, field);
                long number = parser.getLongValue();
                require(number == (int) number || isUnsigned(field) && number >>> 32 == 0, field);
                return (int) number;
            }
            case LONG -> {
                require(token == JsonToken.VALUE_NUMBER_INT, field);
                return parser.getLongValue();
            }
            default -> throw new IOException(field.getFullName() + ": not read from JSON");
        }
    }

    /** The value's own bytes. */
    public static ByteString raw(JsonParser parser, byte[] text) {
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        parser.finishToken();
        int to = (int) parser.currentLocation().getByteOffset();
        return ByteString.copyFrom(text, from, to - from);
    }

    private static void writeMessage(JsonGenerator out, Message message) throws IOException {
        if (message instanceof ApiPublication publication) {
            new PublicationJson(out).write(publication);
        } else {
            write(out, message);
        }
    }

    /** Writes a message as an object, by its schema. */
    static void write(JsonGenerator out, MessageOrBuilder message) throws IOException {
        out.writeStartObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (isWritten(message, field)) {
                out.writeName(field.getName());
                writeField(out, message, field);
            }
        }
        out.writeEndObject();
    }

    private static boolean isWritten(MessageOrBuilder message, FieldDescriptor field) {
        boolean present = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
        return present || ALWAYS.contains(field.getFullName());
    }

    private static void writeField(JsonGenerator out, MessageOrBuilder message, FieldDescriptor field)
            throws IOException {
        if (field.isMapField()) {
            out.writeStartObject();
            FieldDescriptor keys = field.getMessageType().findFieldByNumber(1);
            FieldDescriptor values = field.getMessageType().findFieldByNumber(2);
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                Message entry = (Message) message.getRepeatedField(field, i);
                out.writeName((String) entry.getField(keys));
                writeValue(out, values, entry.getField(values));
            }
            out.writeEndObject();
        } else if (field.isRepeated()) {
            out.writeStartArray();
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                writeValue(out, field, message.getRepeatedField(field, i));
            }
            out.writeEndArray();
        } else {
            writeValue(out, field, message.getField(field));
        }
    }

    private static void writeValue(JsonGenerator out, FieldDescriptor field, Object value) throws IOException {
        switch (field.getJavaType()) {
            case STRING -> out.writeString((String) value);
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case INT -> out.writeNumber(isUnsigned(field) ? Integer.toUnsignedLong((Integer) value) : (Integer) value);
            case LONG -> out.writeNumber((Long) value);
            case BYTE_STRING -> RawJson.write(out, (ByteString) value);
            case MESSAGE -> writeMessage(out, (Message) value);
            default -> throw new IOException(field.getFullName() + ": not written to JSON");
        }
    }

    private static boolean isBytes(FieldDescriptor field) {
        return field.getJavaType() == JavaType.BYTE_STRING;
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.UINT32;
    }

    /** Protobuf would store half a surrogate pair as a question mark, and log a warning. */
    private static String wellFormed(String text, FieldDescriptor field) throws IOException {
        try {
            var unused = Utf8.encodedLength(text);
            return text;
        } catch (IllegalArgumentException unpaired) {
            throw new IOException(field.getName() + ": half a surrogate pair (expected: Unicode text)", unpaired);
        }
    }

    private static void require(boolean condition, FieldDescriptor field) throws IOException {
        if (!condition) {
            throw new IOException(field.getName() + ": a value of the wrong type (expected: " + expected(field) + ")");
        }
    }

    private static String expected(FieldDescriptor field) {
        String one = switch (field.getJavaType()) {
            case STRING -> "a string";
            case BOOLEAN -> "true or false";
            case INT -> "a 32-bit integer";
            case LONG -> "an integer";
            default -> "an object";
        };
        return field.isRepeated() && !field.isMapField() ? "an array in which each element is " + one : one;
    }

    /**
     * Bytes that came as a JSON value, or in base64, which wins.
     *
     * @throws IllegalArgumentException when it is no base64
     */
    public static ByteString bytes(String name, ByteString json, String base64) {
        if (base64.isEmpty()) {
            return json;
        }
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(name + ": malformed (expected: base64)", malformed);
        }
    }
}
