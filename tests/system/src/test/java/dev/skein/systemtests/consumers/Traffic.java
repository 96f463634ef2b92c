package dev.skein.systemtests.consumers;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Publishes numbered messages, and says what a reader must see of them. */
final class Traffic {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private Traffic() {}

    static SkeinClient connect(String... endpoints) {
        return SkeinClient.builder()
                .endpoints(endpoints)
                .publishTimeout(PATIENCE)
                .requestTimeout(PATIENCE)
                .build();
    }

    /** Publishes so many messages to each channel. A channel is named by the prefix and a number from 0. */
    static void publish(SkeinClient client, String prefix, int channels, int each) {
        List<CompletableFuture<?>> receipts = new ArrayList<>();
        for (int i = 0; i < channels * each; i++) {
            receipts.add(client.publish(prefix + i % channels, OutgoingMessage.of("m" + i)));
        }
        receipts.forEach(CompletableFuture::join);
    }

    static Map<String, List<Long>> expected(String prefix, int channels, int each) {
        List<Long> serials = LongStream.rangeClosed(1, each).boxed().toList();
        return IntStream.range(0, channels)
                .boxed()
                .collect(Collectors.toMap(channel -> "default:" + prefix + channel, channel -> serials));
    }

    static Map<String, List<Long>> serials(Collection<Message> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(
                        Message::channel, Collectors.mapping(Message::serial, Collectors.toList())));
    }

    static <T> T await(CompletableFuture<T> future) {
        return future.copy().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    static Reason failure(CompletableFuture<?> future) {
        Throwable cause =
                assertThrows(CompletionException.class, () -> await(future)).getCause();
        if (cause instanceof SkeinException refusal) {
            return refusal.reason();
        }
        throw new AssertionError(cause);
    }
}
