package dev.skein.server.consumer.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import dev.skein.wire.MessageTimes;
import dev.skein.wire.RoomChanges;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The content of one request. Its messages and gaps have the fields that {@code skein consume --json} prints.
 *
 * <p>The ids depend only on the group's generation and on the positions of the messages. The same messages therefore
 * have the same {@code webhook-id} on every attempt and from every node, and a new one after the group is reset.
 */
final class Batch {
    private static final JsonFactory JSON =
            JsonFactory.builderWithJackson2Defaults().build();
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
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            json.writeStringProperty("type", "skein.messages");
            json.writeStringProperty(
                    "timestamp", Instant.ofEpochMilli(timeMillis).toString());
            json.writeObjectPropertyStart("data");
            json.writeStringProperty("group", group);
            json.writeArrayPropertyStart("messages");
            for (int i = 0; i < items.size(); i++) {
                writeItem(json, ids.get(i), items.get(i));
            }
            json.writeEndArray();
            json.writeEndObject();
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void writeItem(JsonGenerator json, String id, Leased item) {
        Delivery delivery = item.delivery();
        json.writeStartObject();
        json.writeStringProperty("type", delivery.hasMessage() ? "message" : "gap");
        json.writeStringProperty("id", id);
        json.writeStringProperty("channel", delivery.getChannel());
        json.writeNumberProperty("epoch", item.epoch());
        json.writeStringProperty("epochString", Long.toUnsignedString(item.epoch()));
        if (delivery.hasMessage()) {
            writeMessage(json, delivery.getMessage());
        } else {
            writeGap(json, delivery.getGap());
        }
        json.writeEndObject();
    }

    private static void writeMessage(JsonGenerator json, StoredMessage message) {
        MessageBody body = message.getBody();
        json.writeNumberProperty("serial", message.getSerial());
        json.writeNumberProperty("shardSerial", message.getShardSerial());
        json.writeStringProperty(
                "time", Instant.ofEpochMilli(MessageTimes.of(message)).toString());
        json.writeStringProperty("messageId", body.getMessageId().isEmpty() ? null : body.getMessageId());
        if (!body.getKey().isEmpty()) {
            json.writeStringProperty("key", body.getKey());
        }
        Optional<ClientInfo> author = Authors.of(body);
        if (author.isPresent()) {
            writeAuthor(json, author.get());
        }
        if (body.hasChange()) {
            writeChange(json, body.getChange());
        }
        writeThreading(json, body);
        writeHeaders(json, body.getHeadersList());
        writeBytes(json, body.getPayload());
    }

    private static void writeChange(JsonGenerator json, Change change) {
        json.writeObjectPropertyStart("change");
        json.writeStringProperty("kind", ChangeKinds.word(change.getKind()));
        json.writeNumberProperty("target", change.getTarget());
        json.writeStringProperty("reaction", change.getReaction().isEmpty() ? null : change.getReaction());
        json.writeBooleanProperty("moderator", change.getModerator());
        if (change.hasRoom()) {
            writeRoomChange(json, change.getRoom());
        }
        json.writeEndObject();
    }

    /** With the gateway's names. */
    private static void writeRoomChange(JsonGenerator json, RoomChange change) {
        json.writeObjectPropertyStart("room");
        json.writeStringProperty("action", RoomChanges.word(change.getAction()));
        if (!change.getUser().isEmpty()) {
            json.writeStringProperty("user", change.getUser());
        }
        if (RoomChanges.isKnown(change.getRole())) {
            json.writeStringProperty("role", RoomChanges.word(change.getRole()));
        }
        if (change.getMuteMs() != 0) {
            json.writeNumberProperty("mute_ms", change.getMuteMs());
        }
        if (change.hasOpen()) {
            json.writeBooleanProperty("open", change.getOpen());
        }
        if (change.hasHideHistory()) {
            json.writeBooleanProperty("hide_history", change.getHideHistory());
        }
        if (change.hasSlowModeMs()) {
            json.writeNumberProperty("slow_mode_ms", change.getSlowModeMs());
        }
        if (change.hasModeratorsOnly()) {
            json.writeBooleanProperty("moderators_only", change.getModeratorsOnly());
        }
        if (change.getMessage() != 0) {
            json.writeNumberProperty("message", change.getMessage());
        }
        if (change.getStayOut()) {
            json.writeBooleanProperty("stay_out", true);
        }
        if (change.hasFavorite()) {
            json.writeBooleanProperty("favorite", change.getFavorite());
        }
        if (change.hasSilenced()) {
            json.writeBooleanProperty("silenced", change.getSilenced());
        }
        if (!change.getDescription().isEmpty()) {
            json.writeName("description");
            json.writeRawValue(change.getDescription());
        }
        json.writeEndObject();
    }

    /** Only what is set. */
    private static void writeThreading(JsonGenerator json, MessageBody body) {
        if (body.getThread() != 0) {
            json.writeNumberProperty("thread", body.getThread());
        }
        if (body.getMentionsCount() > 0) {
            json.writeName("mentions");
            json.writeArray(body.getMentionsList().toArray(String[]::new), 0, body.getMentionsCount());
        }
        if (body.getMentionsEverybody()) {
            json.writeBooleanProperty("mentionsEverybody", true);
        }
        if (MessageTimes.isImported(body)) {
            json.writeBooleanProperty("imported", true);
        }
    }

    private static void writeAuthor(JsonGenerator json, ClientInfo author) {
        json.writeObjectPropertyStart("author");
        json.writeStringProperty("user", author.getUser());
        json.writeStringProperty("client", author.getClient());
        json.writeStringProperty("info", text(author.getConnInfo()));
        json.writeStringProperty("channelInfo", text(author.getChanInfo()));
        json.writeEndObject();
    }

    private static @Nullable String text(ByteString bytes) {
        return bytes.isValidUtf8() ? bytes.toStringUtf8() : null;
    }

    /** An object cannot hold a repeated key or a binary value, so such headers are also written as a list. */
    private static void writeHeaders(JsonGenerator json, List<Header> headers) {
        Map<String, ByteString> byKey = new LinkedHashMap<>();
        headers.forEach(header -> byKey.put(header.getKey(), header.getValue()));
        json.writeObjectPropertyStart("headers");
        for (Map.Entry<String, ByteString> header : byKey.entrySet()) {
            json.writeStringProperty(header.getKey(), text(header.getValue()));
        }
        json.writeEndObject();
        if (byKey.size() == headers.size() && byKey.values().stream().allMatch(ByteString::isValidUtf8)) {
            return;
        }
        json.writeArrayPropertyStart("headerList");
        for (Header header : headers) {
            json.writeStartObject();
            json.writeStringProperty("key", header.getKey());
            writeBytes(json, header.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeBytes(JsonGenerator json, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.writeStringProperty("text", bytes.toStringUtf8());
        } else {
            json.writeNullProperty("text");
            json.writeStringProperty("base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
    }

    private static void writeGap(JsonGenerator json, GroupGap gap) {
        json.writeNumberProperty("firstSerial", gap.getFirstSerial());
        json.writeNumberProperty("lastSerial", gap.getLastSerial());
        json.writeStringProperty("cause", gap.getCause().name().replace("GAP_CAUSE_", ""));
    }
}
