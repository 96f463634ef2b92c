package dev.skein.client;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A message with its changes applied.
 *
 * @param message as it was published, but with the payload of its last edit
 * @param appends the payloads appended since then, in order
 * @param version the serial of the last edit or append, or else the message's own
 * @param edited when it was last edited
 * @param reactions sorted by name
 */
public record FoldedMessage(
        Message message, List<Payload> appends, long version, Optional<Instant> edited, List<Reaction> reactions) {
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

    /** The payload and its appends, joined. */
    public Payload payload() {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.writeBytes(message.payload().toByteArray());
        appends.forEach(append -> joined.writeBytes(append.toByteArray()));
        return Payload.of(joined.toByteArray());
    }

    /** The same read as UTF-8. */
    public String text() {
        return payload().utf8();
    }
}
