package dev.skein.cli.output;

import dev.skein.client.CaughtUp;
import dev.skein.client.Change;
import dev.skein.client.Closed;
import dev.skein.client.Gap;
import dev.skein.client.Header;
import dev.skein.client.Message;
import dev.skein.client.Payload;
import dev.skein.client.Position;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscriptionEvent;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The client's values as plain maps. Keys are API of the command line. */
public final class Json {

    /** Identifiers that use all 64 bits. JavaScript and jq round numbers above 2^53. */
    private static final Set<String> WIDE_NUMBERS = Set.of("epoch", "incarnation");

    private Json() {}

    /** A map with these keys and values, in order. A wide number is followed by its string form. */
    public static Map<String, Object> of(@Nullable Object... keysAndValues) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put((String) keysAndValues[i], keysAndValues[i + 1]);
            if (WIDE_NUMBERS.contains(keysAndValues[i]) && keysAndValues[i + 1] instanceof Long number) {
                map.put(keysAndValues[i] + "String", Long.toUnsignedString(number));
            }
        }
        return map;
    }

    public static Map<String, Object> receipt(Receipt receipt) {
        return of(
                "epoch", receipt.epoch(),
                "serial", receipt.serial(),
                "shardSerial", receipt.shardSerial(),
                "time", receipt.time().toString(),
                "duplicate", receipt.duplicate());
    }

    static Map<String, Object> message(Message message) {
        Map<String, Object> headers = new LinkedHashMap<>();
        for (Header header : message.headers()) {
            headers.put(header.key(), text(header.value()));
        }
        Map<String, Object> json = of(
                "type", "message",
                "channel", message.channel(),
                "epoch", message.position().epoch(),
                "serial", message.serial(),
                "shardSerial", message.shardSerial(),
                "time", message.time().toString(),
                "ephemeral", message.ephemeral(),
                "messageId", message.messageId().orElse(null),
                "headers", headers);
        message.key().ifPresent(key -> json.put("key", key));
        message.change().ifPresent(change -> json.put("change", change(change)));
        message.thread().ifPresent(parent -> json.put("thread", parent));
        if (!message.mentions().users().isEmpty()) {
            json.put("mentions", message.mentions().users());
        }
        if (message.mentions().everybody()) {
            json.put("mentionsEverybody", true);
        }
        if (message.imported()) {
            json.put("imported", true);
        }
        message.author()
                .ifPresent(author -> json.put(
                        "author",
                        of(
                                "user",
                                author.user(),
                                "client",
                                author.client(),
                                "info",
                                text(author.info()),
                                "channelInfo",
                                text(author.channelInfo()))));
        // A map cannot hold a repeated key or a binary value.
        if (headers.size() < message.headers().size() || headers.containsValue(null)) {
            json.put(
                    "headerList",
                    message.headers().stream()
                            .map(header -> withBytes(of("key", header.key()), header.value()))
                            .toList());
        }
        return withBytes(json, message.payload());
    }

    private static Map<String, Object> change(Change change) {
        Map<String, Object> json = of(
                "kind", change.kind().name().toLowerCase(Locale.ROOT),
                "target", change.target(),
                "reaction", change.reaction().isEmpty() ? null : change.reaction(),
                "moderator", change.moderator());
        change.room().ifPresent(room -> json.put("room", RoomChangeFormat.json(room)));
        return json;
    }

    /** Adds {@code text}. If the bytes are not UTF-8, that is null and {@code base64} has them. */
    private static Map<String, Object> withBytes(Map<String, Object> json, Payload bytes) {
        String text = text(bytes);
        json.put("text", text);
        if (text == null) {
            json.put("base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
        return json;
    }

    private static @Nullable String text(Payload bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }

    static Map<String, Object> gap(Gap gap) {
        return of(
                "type", "gap",
                "channel", gap.channel(),
                "epoch", gap.epoch(),
                "firstSerial", gap.firstSerial(),
                "lastSerial", gap.lastSerial(),
                "cause", gap.cause().name());
    }

    static Map<String, Object> event(SubscriptionEvent event) {
        return switch (event) {
            case Message message -> message(message);
            case Gap gap -> gap(gap);
            case CaughtUp(String channel, Position at) ->
                of("type", "caughtUp", "channel", channel, "epoch", at.epoch(), "serial", at.serial());
            case Closed(String channel, Optional<SkeinException> cause) ->
                of(
                        "type",
                        "closed",
                        "channel",
                        channel,
                        "reason",
                        cause.map(failure -> failure.reason().name()).orElse(null),
                        "text",
                        cause.map(Throwable::getMessage).orElse(null));
        };
    }
}
