package dev.skein.benchmarks.backup;

import dev.skein.benchmarks.harness.Waiting;
import dev.skein.client.BlockingClient;
import dev.skein.client.CaughtUp;
import dev.skein.client.Closed;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Publishes chat into a namespace, and reads it back. Used by one thread at a time. */
final class ChatTraffic {

    static final String NAMESPACE = "chat";

    private static final int WINDOW = 8_000;
    private static final int LIVE_PER_TICK = 20;
    private static final Duration LIVE_TICK = Duration.ofMillis(10);
    private static final long READ_MINUTES_MAX = 30;

    private final Chat chat;
    private long published;

    ChatTraffic(Chat chat) {
        this.chat = chat;
    }

    long published() {
        return published;
    }

    /** Publishes the chat as fast as the cluster takes it. */
    void replay(SkeinClient client, int times) {
        long end = published + (long) times * chat.lines().size();
        while (published < end) {
            publish(client, (int) Math.min(WINDOW, end - published)).forEach(BlockingClient::await);
        }
    }

    /** Publishes up to 2,000 messages a second until an operation has ended. */
    void publishDuring(SkeinClient client, CompletableFuture<?> operation) throws IOException {
        Deque<CompletableFuture<Receipt>> unanswered = new ArrayDeque<>();
        while (!operation.isDone()) {
            unanswered.addAll(publish(client, LIVE_PER_TICK));
            while (unanswered.size() > WINDOW) {
                BlockingClient.await(unanswered.remove());
            }
            Waiting.pass(LIVE_TICK);
        }
        unanswered.forEach(BlockingClient::await);
    }

    /** Subscribes to every room from its first message, and returns once all have caught up. */
    void catchUp(SkeinClient client, Consumer<Message> messages) {
        List<Subscription> subscriptions = new ArrayList<>();
        List<CompletableFuture<Void>> caughtUp = new ArrayList<>();
        for (String room : chat.rooms()) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            caughtUp.add(done.orTimeout(READ_MINUTES_MAX, TimeUnit.MINUTES));
            subscriptions.add(client.subscribe(NAMESPACE + ":" + room, SubscribeOptions.fromSerial(1), event -> {
                if (event instanceof Message message) {
                    messages.accept(message);
                } else if (event instanceof CaughtUp) {
                    done.complete(null);
                } else if (event instanceof Closed) {
                    done.completeExceptionally(new IllegalStateException(event.toString()));
                }
            }));
        }
        caughtUp.forEach(BlockingClient::await);
        subscriptions.forEach(Subscription::close);
    }

    /** For each channel, a hash of its messages in order: serial, time, id, producer, headers and payload. */
    Map<String, Long> digests(SkeinClient client) {
        Map<String, Long> digests = new ConcurrentHashMap<>();
        catchUp(client, message -> {
            long hash = Objects.hash(
                    message.serial(),
                    message.time(),
                    message.messageId(),
                    message.producer(),
                    message.producerSequence(),
                    message.headers(),
                    message.payload());
            digests.merge(message.channel(), hash, (before, next) -> before * 1_000_003 + next);
        });
        return digests;
    }

    private List<CompletableFuture<Receipt>> publish(SkeinClient client, int messages) {
        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            ChatLine line = chat.line(published++);
            OutgoingMessage message = OutgoingMessage.of(line.text()).withHeader("sender", line.sender());
            receipts.add(client.publish(NAMESPACE + ":" + line.room(), message));
        }
        return receipts;
    }
}
