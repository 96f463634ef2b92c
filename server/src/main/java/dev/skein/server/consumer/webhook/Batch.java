package dev.skein.server.consumer.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.GroupGap;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of one request. Its messages and gaps have the fields that {@code skein consume --json} prints.
 *
 * <p>The ids depend only on the group's generation and on the positions of the messages. The same messages therefore
 * have the same {@code webhook-id} on every attempt and from every node, and a new one after the group is reset.
 */
final class Batch {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int ID_HEX_DIGITS = 32;

    private final List<Leased> items;
    private final String id;
    private final byte[] body;

    /** @param nowMillis the timestamp of a batch that has only gaps */
    Batch(ConsumerGroup group, List<Leased> items, long nowMillis) {
        this.items = items;
        List<String> ids = items.stream().map(item -> idOf(group, item)).toList();
        id = ids.size() == 1 ? ids.get(0) : format(Hashing.sha256().newHasher().putString(ids.toString(), UTF_8));
        body = encode(group.getSpec().getName(), ids, nowMillis);
    }

    List<Leased> items() {
        return items;
    }

    /** The value of the header {@code webhook-id}. For a single message, it is the message's {@code id}. */
    String id() {
        return id;
    }

    byte[] body() {
        return body;
    }

    private static String idOf(ConsumerGroup group, Leased item) {
        Delivery delivery = item.delivery();
        return format(Hashing.sha256()
                .newHasher()
                .putLong(group.getGeneration())
                .putLong(item.epoch())
                .putLong(delivery.getMessage().getSerial())
                .putLong(delivery.getGap().getFirstSerial())
                .putLong(delivery.getGap().getLastSerial())
                .putInt(delivery.getGap().getShard())
                .putString(delivery.getChannel(), UTF_8));
    }

    private static String format(Hasher hasher) {
        return "msg_" + hasher.hash().toString().substring(0, ID_HEX_DIGITS);
    }

    private byte[] encode(String group, List<String> ids, long nowMillis) {
        long timeMillis = items.stream()
                .filter(item -> item.delivery().hasMessage())
                .mapToLong(item -> item.delivery().getMessage().getTimeMs())
                .max()
                .orElse(nowMillis);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("type", "skein.messages");
            json.writeStringField("timestamp", Instant.ofEpochMilli(timeMillis).toString());
            json.writeObjectFieldStart("data");
            json.writeStringField("group", group);
            json.writeArrayFieldStart("messages");
            for (int i = 0; i < items.size(); i++) {
                writeItem(json, ids.get(i), items.get(i));
            }
            json.writeEndArray();
            json.writeEndObject();
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void writeItem(JsonGenerator json, String id, Leased item) throws IOException {
        Delivery delivery = item.delivery();
        json.writeStartObject();
        json.writeStringField("type", delivery.hasMessage() ? "message" : "gap");
        json.writeStringField("id", id);
        json.writeStringField("channel", delivery.getChannel());
        json.writeNumberField("epoch", item.epoch());
        json.writeStringField("epochString", Long.toUnsignedString(item.epoch()));
        if (delivery.hasMessage()) {
            writeMessage(json, delivery.getMessage());
        } else {
            writeGap(json, delivery.getGap());
        }
        json.writeEndObject();
    }

    private static void writeMessage(JsonGenerator json, StoredMessage message) throws IOException {
        MessageBody body = message.getBody();
        json.writeNumberField("serial", message.getSerial());
        json.writeNumberField("shardSerial", message.getShardSerial());
        json.writeStringField("time", Instant.ofEpochMilli(message.getTimeMs()).toString());
        json.writeStringField("messageId", body.getMessageId().isEmpty() ? null : body.getMessageId());
        if (!body.getKey().isEmpty()) {
            json.writeStringField("key", body.getKey());
        }
        Optional<ClientInfo> author = Authors.of(body);
        if (author.isPresent()) {
            writeAuthor(json, author.get());
        }
        if (body.hasChange()) {
            writeChange(json, body.getChange());
        }
        writeHeaders(json, body.getHeadersList());
        writeBytes(json, body.getPayload());
    }

    private static void writeChange(JsonGenerator json, Change change) throws IOException {
        json.writeObjectFieldStart("change");
        json.writeStringField("kind", ChangeKinds.word(change.getKind()));
        json.writeNumberField("target", change.getTarget());
        json.writeStringField("reaction", change.getReaction().isEmpty() ? null : change.getReaction());
        json.writeBooleanField("moderator", change.getModerator());
        if (change.hasRoom()) {
            writeRoomChange(json, change.getRoom());
        }
        json.writeEndObject();
    }

    /** With the gateway's names. */
    private static void writeRoomChange(JsonGenerator json, RoomChange change) throws IOException {
        json.writeObjectFieldStart("room");
        json.writeStringField("action", RoomChanges.word(change.getAction()));
        if (!change.getUser().isEmpty()) {
            json.writeStringField("user", change.getUser());
        }
        if (RoomChanges.isKnown(change.getRole())) {
            json.writeStringField("role", RoomChanges.word(change.getRole()));
        }
        if (change.getMuteMs() != 0) {
            json.writeNumberField("mute_ms", change.getMuteMs());
        }
        if (change.hasOpen()) {
            json.writeBooleanField("open", change.getOpen());
        }
        if (change.hasHideHistory()) {
            json.writeBooleanField("hide_history", change.getHideHistory());
        }
        if (!change.getDescription().isEmpty()) {
            json.writeFieldName("description");
            json.writeRawValue(change.getDescription());
        }
        json.writeEndObject();
    }

    private static void writeAuthor(JsonGenerator json, ClientInfo author) throws IOException {
        json.writeObjectFieldStart("author");
        json.writeStringField("user", author.getUser());
        json.writeStringField("client", author.getClient());
        json.writeStringField("info", text(author.getConnInfo()));
        json.writeStringField("channelInfo", text(author.getChanInfo()));
        json.writeEndObject();
    }

    private static @Nullable String text(ByteString bytes) {
        return bytes.isValidUtf8() ? bytes.toStringUtf8() : null;
    }

    /** An object cannot hold a repeated key or a binary value, so such headers are also written as a list. */
    private static void writeHeaders(JsonGenerator json, List<Header> headers) throws IOException {
        Map<String, ByteString> byKey = new LinkedHashMap<>();
        headers.forEach(header -> byKey.put(header.getKey(), header.getValue()));
        json.writeObjectFieldStart("headers");
        for (Map.Entry<String, ByteString> header : byKey.entrySet()) {
            json.writeStringField(header.getKey(), text(header.getValue()));
        }
        json.writeEndObject();
        if (byKey.size() == headers.size() && byKey.values().stream().allMatch(ByteString::isValidUtf8)) {
            return;
        }
        json.writeArrayFieldStart("headerList");
        for (Header header : headers) {
            json.writeStartObject();
            json.writeStringField("key", header.getKey());
            writeBytes(json, header.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeBytes(JsonGenerator json, ByteString bytes) throws IOException {
        if (bytes.isValidUtf8()) {
            json.writeStringField("text", bytes.toStringUtf8());
        } else {
            json.writeNullField("text");
            json.writeStringField("base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
    }

    private static void writeGap(JsonGenerator json, GroupGap gap) throws IOException {
        json.writeNumberField("firstSerial", gap.getFirstSerial());
        json.writeNumberField("lastSerial", gap.getLastSerial());
        json.writeStringField("cause", gap.getCause().name().replace("GAP_CAUSE_", ""));
    }
}
