package dev.skein.client;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A message with its changes applied.
 *
 * @param message as it was published, but with the payload, headers and mentions of its last edit
 * @param appends the payloads appended since then, in order
 * @param version the serial of the last edit or append, or else the message's own
 * @param edited when it was last edited
 * @param reactions sorted by name
 * @param editor the user of the last edit, or of a later append by somebody other than the author. An empty text is a
 *     service that named no user
 * @param json whether the namespace requires JSON, so that the payload and each append is a JSON value of its own
 * @param replies its thread, if it has any
 */
public record FoldedMessage(
        Message message,
        List<Payload> appends,
        long version,
        Optional<Instant> edited,
        List<Reaction> reactions,
        Optional<String> editor,
        boolean json,
        Optional<Replies> replies) {

    /**
     * The replies to one message.
     *
     * @param last the serial of the newest
     */
    public record Replies(long count, long last, Instant lastTime) {}
    /**
     * The users who have added one reaction.
     *
     * @param own whether the query's user is one of them
     */
    public record Reaction(String reaction, long count, boolean own) {}

    public FoldedMessage {
        appends = List.copyOf(appends);
        reactions = List.copyOf(reactions);
    }

    /** The serial of the original, which changes refer to. */
    public long serial() {
        return message.serial();
    }

    /**
     * The payload and its appends, joined. With {@link #json} the result is JSON too: one string if all parts are
     * strings, and otherwise an array of the parts.
     */
    public Payload payload() {
        if (json && !appends.isEmpty()) {
            return Payload.of(joinedJson());
        }
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.writeBytes(message.payload().toByteArray());
        appends.forEach(append -> joined.writeBytes(append.toByteArray()));
        return Payload.of(joined.toByteArray());
    }

    /** The same read as UTF-8. */
    public String text() {
        return payload().utf8();
    }

    private String joinedJson() {
        List<String> parts = Stream.concat(Stream.of(message.payload()), appends.stream())
                .map(part -> part.utf8().trim())
                .toList();
        return parts.stream().allMatch(part -> part.length() >= 2 && part.startsWith("\"") && part.endsWith("\""))
                ? parts.stream()
                        .map(part -> part.substring(1, part.length() - 1))
                        .collect(Collectors.joining("", "\"", "\""))
                : "[" + String.join(",", parts) + "]";
    }
}
