package dev.skein.cli.messages;

import dev.skein.client.OutgoingMessage;
import dev.skein.core.Limits;
import dev.skein.core.text.Sizes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Groups messages into publishes that stay within the server's limits on count and size. Not thread-safe. */
final class PublishBatcher {

    /** More than the encoding adds to a message, with its id, and to a header. */
    private static final int MESSAGE_OVERHEAD = 128;

    private static final int HEADER_OVERHEAD = 16;

    private final boolean atomic;
    private final Consumer<List<OutgoingMessage>> publish;
    private final List<OutgoingMessage> batch = new ArrayList<>();
    private long bytes;

    /** @param atomic never split: input that cannot fit one publish is refused */
    PublishBatcher(boolean atomic, Consumer<List<OutgoingMessage>> publish) {
        this.atomic = atomic;
        this.publish = publish;
    }

    void add(OutgoingMessage message) throws IOException {
        // An atomic batch is measured by its payloads alone, so that nothing that the server accepts is refused here.
        long size = message.payload().size() + (atomic ? 0 : overhead(message));
        if (batch.size() == Limits.MESSAGES_PER_PUBLISH_MAX || bytes + size > Limits.PUBLISH_BYTES_MAX) {
            if (atomic) {
                throw new IOException("--atomic: the input is too large (expected: at most "
                        + Limits.MESSAGES_PER_PUBLISH_MAX + " messages and " + Sizes.format(Limits.PUBLISH_BYTES_MAX)
                        + ")");
            }
            flush();
        }
        batch.add(message);
        bytes += size;
    }

    /** Publishes what was added, if anything. */
    void flush() {
        List<OutgoingMessage> messages = List.copyOf(batch);
        batch.clear();
        bytes = 0;
        if (!messages.isEmpty()) {
            publish.accept(messages);
        }
    }

    private static long overhead(OutgoingMessage message) {
        return MESSAGE_OVERHEAD
                + message.key()
                        .map(key -> HEADER_OVERHEAD + key.getBytes(StandardCharsets.UTF_8).length)
                        .orElse(0)
                + message.headers().stream()
                        .mapToLong(header -> HEADER_OVERHEAD
                                + (long) header.key().getBytes(StandardCharsets.UTF_8).length
                                + header.value().size())
                        .sum();
    }
}
