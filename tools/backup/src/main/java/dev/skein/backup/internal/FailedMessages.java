package dev.skein.backup.internal;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.backup.v1.FailedMessage;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Collects the originals of dead letters, and keeps the first of each consumer group and channel. */
final class FailedMessages {

    private static final String HEADER_PREFIX = "skein-dead-letter-";

    private final Table<String, String, FailedMessage> first = TreeBasedTable.create();
    private final Predicate<FailedMessage> wanted;

    FailedMessages(Predicate<FailedMessage> wanted) {
        this.wanted = wanted;
    }

    void addLetters(MessageRun letters) throws InvalidProtocolBufferException {
        for (int i = 0; i < letters.getBodiesCount(); i++) {
            MessageBody letter = MessageBody.parseFrom(letters.getBodies(i));
            add(FailedMessage.newBuilder()
                    .setGroup(header(letter, "group"))
                    .setChannel(header(letter, "channel"))
                    .setSerial(number(letter, "serial"))
                    .setTimeMs(number(letter, "time-ms"))
                    .build());
        }
    }

    void add(FailedMessage message) {
        if (message.getSerial() > 0 && wanted.test(message)) {
            first.row(message.getGroup())
                    .merge(message.getChannel(), message, (a, b) -> a.getSerial() <= b.getSerial() ? a : b);
        }
    }

    /** By channel. */
    Map<String, FailedMessage> of(String group) {
        return first.row(group);
    }

    Collection<FailedMessage> all() {
        return first.values();
    }

    private static long number(MessageBody letter, String name) {
        return Objects.requireNonNullElse(Longs.tryParse(header(letter, name)), 0L);
    }

    private static String header(MessageBody letter, String name) {
        return letter.getHeadersList().stream()
                .filter(header -> header.getKey().equals(HEADER_PREFIX + name))
                .map(Header::getValue)
                .findFirst()
                .map(value -> value.toStringUtf8())
                .orElse("");
    }
}
