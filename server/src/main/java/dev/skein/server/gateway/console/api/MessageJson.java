package dev.skein.server.gateway.console.api;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.TailMessage;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.MessageTimes;
import dev.skein.wire.RoomChanges;
import java.util.HexFormat;
import java.util.Locale;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes messages and gaps as the rows of the message browser. */
final class MessageJson {

    /** How much of a payload a list shows. The rest is fetched on demand. */
    static final int PREVIEW_BYTES = 2_048;

    /** A header's share of the payload's limit, so that 32 headers cannot dominate a preview. */
    private static final int HEADER_SHARE = 8;

    private MessageJson() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static ObjectNode preview(TailMessage message) {
        return message(message.stored(), PREVIEW_BYTES);
    }

    static ObjectNode whole(TailMessage message) {
        return message(message.stored(), Integer.MAX_VALUE);
    }

    static ObjectNode gap(long first, long last, GapCause cause) {
        return gap(first, last, cause.name().replace("GAP_CAUSE_", "").toLowerCase(Locale.ROOT));
    }

    static ObjectNode gap(long first, long last, String cause) {
        return object().put("first", first).put("serial", last).put("gap", cause);
    }

    static ObjectNode message(StoredMessage message, int bytesMax) {
        MessageBody body = message.getBody();
        ObjectNode row = object().put("serial", message.getSerial())
                .put("timeMs", MessageTimes.of(message))
                .put("ephemeral", message.getEphemeral())
                .put("id", body.getMessageId())
                .put("key", body.getKey())
                .put("ttlMs", body.getTtlMs());
        Authors.of(body)
                .ifPresent(author -> row.putObject("author")
                        .put("user", author.getUser())
                        .put("client", author.getClient())
                        .set("info", bytes(author.getConnInfo(), bytesMax / HEADER_SHARE)));
        if (body.hasChange()) {
            row.putObject("change")
                    .put("kind", ChangeKinds.word(body.getChange().getKind()))
                    .put("target", body.getChange().getTarget())
                    .put("reaction", body.getChange().getReaction());
        }
        if (ChangeKinds.isOfRoom(body.getChange())) {
            row.withObjectProperty("change").set("room", room(body.getChange().getRoom()));
        }
        ArrayNode headers = row.putArray("headers");
        for (Header header : body.getHeadersList()) {
            headers.add(bytes(header.getValue(), bytesMax / HEADER_SHARE).put("name", header.getKey()));
        }
        return row.set("payload", bytes(body.getPayload(), bytesMax));
    }

    /** A setting that the change leaves alone is null. */
    private static ObjectNode room(RoomChange change) {
        return object().put("action", RoomChanges.word(change.getAction()))
                .put("user", change.getUser())
                .put("role", RoomChanges.word(change.getRole()))
                .put("muteMs", change.getMuteMs())
                .put("open", change.hasOpen() ? change.getOpen() : null)
                .put("hideHistory", change.hasHideHistory() ? change.getHideHistory() : null)
                .put("description", change.hasDescription() ? change.getDescription() : null);
    }

    /** Valid UTF-8 becomes {@code text}, cut between characters. Anything else becomes {@code hex}. */
    static ObjectNode bytes(ByteString bytes, int bytesMax) {
        ObjectNode value = object().put("bytes", bytes.size()).put("truncated", bytes.size() > bytesMax);
        int end = Math.min(bytes.size(), bytesMax);
        if (!bytes.isValidUtf8()) {
            return value.put(
                    "hex", HexFormat.of().formatHex(bytes.substring(0, end).toByteArray()));
        }
        while (end < bytes.size() && isContinuation(bytes.byteAt(end))) {
            end--;
        }
        return value.put("text", bytes.substring(0, end).toStringUtf8());
    }

    private static boolean isContinuation(byte utf8) {
        return (utf8 & 0xC0) == 0x80;
    }
}
