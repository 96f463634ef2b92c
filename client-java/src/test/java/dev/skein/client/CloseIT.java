package dev.skein.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.twin.TwinCluster;
import dev.skein.client.twin.TwinNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code flush()} and {@code close()} wait for. */
@Timeout(60)
class CloseIT {

    private static final List<String> TEXTS =
            IntStream.range(0, 100).mapToObj(i -> "m" + i).toList();

    private final TwinCluster cluster = new TwinCluster();
    private final TwinNode node = cluster.node("us-a", "us");
    private final SkeinClientBuilder builder =
            SkeinClient.builder().endpoints(node.endpoint()).closeTimeout(Duration.ofMinutes(10));

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void closeWaitsForPublishesThatNobodyWaitedFor() {
        List<CompletableFuture<Receipt>> receipts;
        try (SkeinClient client = builder.build()) {
            receipts = publishAll(client);
        }
        assertEquals(TEXTS, cluster.texts("default:room"));
        receipts.forEach(CompletableFuture::join);
    }

    @Test
    void closeMayRunOnTheOnlyThreadOfTheCallbackExecutor() {
        ExecutorService only = Executors.newSingleThreadExecutor();
        Runnable application = () -> {
            try (SkeinClient client = builder.callbackExecutor(only).build()) {
                publishAll(client);
            }
        };
        CompletableFuture.runAsync(application, only).join();
        only.shutdown();
        assertEquals(TEXTS, cluster.texts("default:room"));
    }

    @Test
    void closeGivesUpAfterItsTimeout() {
        SkeinClient client = builder.closeTimeout(Duration.ofMillis(50)).build();
        client.blocking().publish("room", OutgoingMessage.of("first"));
        node.fallSilent();
        CompletableFuture<Receipt> unanswered = client.publish("room", OutgoingMessage.of("second"));
        CompletableFuture<Void> flushed = client.flush();
        assertFalse(flushed.isDone());

        client.close();

        assertEquals(Reason.CLIENT_CLOSED, failure(unanswered).reason());
        flushed.join();
        client.flush().join();
    }

    @Test
    void flushCompletesAfterEveryEarlierPublishWhetherItFailedOrNot() {
        try (SkeinClient client = builder.build()) {
            CompletableFuture<Receipt> refused = client.publish("missing:room", OutgoingMessage.of("x"));
            List<CompletableFuture<Receipt>> receipts = publishAll(client);
            client.blocking().flush();
            assertTrue(refused.isCompletedExceptionally());
            assertTrue(receipts.stream().allMatch(CompletableFuture::isDone));
            assertEquals(TEXTS, cluster.texts("default:room"));
        }
    }

    @Test
    void aRequestToAnUnusableAddressFailsAlone() {
        try (SkeinClient client = builder.build()) {
            List<CompletableFuture<Receipt>> receipts = publishAll(client);
            assertEquals(
                    Reason.INVALID_ARGUMENT,
                    failure(client.adminAt("no such address").keys()).reason());
            receipts.forEach(CompletableFuture::join);
        }
    }

    @Test
    void aFlowSubscriberOfAClosedClientGetsOnError() {
        SkeinClient client = builder.build();
        client.close();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        client.publisher("room", SubscribeOptions.fromLatest()).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {}

            @Override
            public void onNext(SubscriptionEvent event) {}

            @Override
            public void onError(Throwable failure) {
                ended.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {
                ended.complete(null);
            }
        });
        assertEquals(Reason.CLIENT_CLOSED, failure(ended).reason());
    }

    private static List<CompletableFuture<Receipt>> publishAll(SkeinClient client) {
        return TEXTS.stream()
                .map(text -> client.publish("room", OutgoingMessage.of(text)))
                .toList();
    }

    private static SkeinException failure(CompletableFuture<?> future) {
        return assertThrows(SkeinException.class, () -> BlockingClient.await(future));
    }
}
