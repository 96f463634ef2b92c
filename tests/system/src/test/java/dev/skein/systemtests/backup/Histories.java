package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;

import dev.skein.client.Closed;
import dev.skein.client.Gap;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Reads whole channels in forms that can be compared between clusters. */
final class Histories {

    private Histories() {}

    /** Everything that a restore keeps, by serial. */
    static Map<Long, String> exact(SkeinClient client, String channel) {
        return read(
                client,
                channel,
                message -> List.of(
                                message.time(),
                                message.messageId(),
                                message.producer(),
                                message.producerSequence(),
                                message.headers(),
                                Arrays.hashCode(message.payload().toByteArray()),
                                message.key())
                        .toString());
    }

    /** For each serial, the text or the cause of its gap. */
    static String texts(SkeinClient client, String channel) {
        return String.join(" ", read(client, channel, Message::text).values());
    }

    private static Map<Long, String> read(SkeinClient client, String channel, Function<Message, String> format) {
        Map<Long, String> serials = new TreeMap<>();
        Optional<HistoryQuery> query =
                Optional.of(HistoryQuery.oldestFirst(channel).withFrom(1).withLimit(1_000));
        while (query.isPresent()) {
            HistoryPage page = client.blocking().history(query.get());
            page.messages().forEach(message -> serials.put(message.serial(), format.apply(message)));
            for (Gap gap : page.gaps()) {
                LongStream.rangeClosed(gap.firstSerial(), gap.lastSerial())
                        .forEach(serial -> serials.put(serial, gap.cause().name()));
            }
            query = page.next();
        }
        return serials;
    }

    /** The text of the first message, or why the subscription ended. */
    static String firstEvent(SkeinClient client, String channel, SubscribeOptions start) {
        CompletableFuture<String> first = new CompletableFuture<>();
        Subscription subscription = client.subscribe(channel, start, event -> first.complete(describe(event)));
        try (subscription) {
            return await(first.orTimeout(30, TimeUnit.SECONDS));
        }
    }

    private static String describe(SubscriptionEvent event) {
        if (event instanceof Closed closed) {
            return closed.cause().map(cause -> cause.reason().name()).orElse("closed");
        }
        return event instanceof Message message ? message.text() : event.toString();
    }
}
