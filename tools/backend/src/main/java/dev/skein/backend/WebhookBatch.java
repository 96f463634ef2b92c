package dev.skein.backend;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The content of a request to a webhook, in each channel's order. */
public record WebhookBatch(String group, List<Item> messages) {

    /** A message or a gap. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Message.class, name = "message"),
        @JsonSubTypes.Type(value = Gap.class, name = "gap")
    })
    public sealed interface Item {

        /** The same on every attempt. Deduplicate by it. */
        String id();

        /** With its namespace. */
        String channel();
    }

    /**
     * A stored message.
     *
     * @param text the payload; null if it is not UTF-8, and then {@code base64} has it
     * @param headers a value that is not UTF-8 is null
     * @param thread the serial of the message that it replies to, or 0
     * @param imported it was published with a time in the past, so it should notify nobody
     */
    public record Message(
            String id,
            String channel,
            String epochString,
            long serial,
            Instant time,
            @Nullable String messageId,
            @Nullable String key,
            @Nullable String text,
            @Nullable String base64,
            Map<String, @Nullable String> headers,
            @Nullable Author author,
            @Nullable MessageChange change,
            long thread,
            List<String> mentions,
            boolean mentionsEverybody,
            boolean imported)
            implements Item {

        public Message {
            mentions = Objects.requireNonNullElse(mentions, List.of());
        }
    }

    /** Who published a message. */
    public record Author(
            String user,
            String client,
            @Nullable String info,
            @Nullable String channelInfo) {}

    /** Messages that were removed before they were delivered. */
    public record Gap(String id, String channel, String epochString, long firstSerial, long lastSerial, String cause)
            implements Item {}
}
