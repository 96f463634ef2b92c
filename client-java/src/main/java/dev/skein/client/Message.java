package dev.skein.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message with its place in the order.
 *
 * @param channel full name, {@code namespace:name}
 * @param position its place; for an ephemeral message the place it came after
 * @param shardSerial its place in the shard; 0 for an ephemeral message
 * @param time log time, never decreasing within a shard; or an imported message's own
 * @param ephemeral delivered in place but not kept in the history
 * @param messageId the publisher's id, if it gave one
 * @param producer identity of the publishing client, if it had one
 * @param producerSequence the publisher's own count in this shard; 0 without a producer
 * @param headers application headers
 * @param payload application bytes
 * @param key the publisher's key, if it gave one
 * @param change what it does to an earlier message, if it is a change
 * @param author the user who published it, or for whom a service did
 * @param thread the serial of the message that it replies to
 * @param imported whether it was published with a time in the past
 */
public record Message(
        String channel,
        Position position,
        long shardSerial,
        Instant time,
        boolean ephemeral,
        Optional<String> messageId,
        Optional<Payload> producer,
        long producerSequence,
        List<Header> headers,
        Payload payload,
        Optional<String> key,
        Optional<Change> change,
        Optional<Author> author,
        OptionalLong thread,
        Mentions mentions,
        boolean imported)
        implements SubscriptionEvent {

    public Message {
        headers = List.copyOf(headers);
    }

    /** The serial of {@link #position}. */
    public long serial() {
        return position.serial();
    }

    /** The payload read as UTF-8. */
    public String text() {
        return payload.utf8();
    }
}
