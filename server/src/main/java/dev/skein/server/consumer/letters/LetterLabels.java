package dev.skein.server.consumer.letters;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.wire.LetterIds;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the headers of a dead letter of any feature level say about its original. */
public record LetterLabels(String channel, long serial, long timeMillis, ByteString key, boolean redacted) {

    private static final List<String> FIRST_HEADERS = Stream.of(
                    "group", "channel", "serial", "time-ms", "attempts", "reason")
            .map(LetterIds.HEADER_PREFIX::concat)
            .toList();

    /**
     * The hash that identifies a letter. The time, unlike the epoch, tells a message that survived a forced recovery
     * from one that reuses its serial.
     */
    public static ByteString identity(String group, long generation, String channel, long serial, long timeMillis) {
        return LetterFormat.hash(ByteString.copyFromUtf8(String.join(
                "\0", group, Long.toString(generation), channel, Long.toString(serial), Long.toString(timeMillis))));
    }

    /** Empty unless the message has exactly the form in which nodes publish letters. */
    static Optional<LetterLabels> of(StoredMessage message) {
        List<Header> headers = message.getBody().getHeadersList();
        List<String> names = headers.stream().map(Header::getKey).toList();
        // A client's copy of a letter has the origin, but not the producer id.
        boolean copy = names.contains(LetterIds.ORIGIN_HEADER) && !LetterFormat.isLetter(message.getProducer());
        if (message.getSequence() != 1 || Collections.indexOfSubList(names, FIRST_HEADERS) != 0 || copy) {
            return Optional.empty();
        }
        try {
            ByteString key = value(headers, "key");
            return Optional.of(new LetterLabels(
                            ChannelName.parse(value(headers, "channel").toStringUtf8())
                                    .full(),
                            Long.parseLong(value(headers, "serial").toStringUtf8()),
                            Long.parseLong(value(headers, "time-ms").toStringUtf8()),
                            key,
                            key.isEmpty()
                                    && value(headers, "omitted").toStringUtf8().endsWith("payload")))
                    .filter(labels -> labels.serial > 0 && labels.timeMillis > 0);
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static ByteString value(List<Header> headers, String name) {
        return headers.stream()
                .filter(header -> header.getKey().equals(LetterIds.HEADER_PREFIX + name))
                .map(Header::getValue)
                .findFirst()
                .orElse(ByteString.EMPTY);
    }
}
