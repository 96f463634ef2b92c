package dev.skein.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.client.twin.TwinCluster;
import dev.skein.client.twin.TwinNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Property: however calls, disconnects and {@code close()} interleave, every future completes, each publish has exactly
 * one outcome and that outcome is true, and each subscription ends exactly once.
 *
 * <p>The seed decides the settings and each thread's steps. The threads' timing is the machine's.
 */
@Timeout(60)
class LifecycleIT {

    private static final int SEEDS = Integer.getInteger("skein.lifecycle.seeds", 40);
    private static final int THREADS = 3;
    private static final int STEPS = 150;
    private static final String ROOM = "default:room";

    private final TwinCluster cluster = new TwinCluster();
    private final List<TwinNode> nodes = List.of(cluster.node("us-a", "us"), cluster.node("us-b", "us"));
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final ExecutorService singleThread = Executors.newSingleThreadExecutor();

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Map<String, CompletableFuture<Receipt>> publishes = new ConcurrentHashMap<>();
    private final Queue<AtomicInteger> closedEvents = new ConcurrentLinkedQueue<>();
    private final AtomicInteger texts = new AtomicInteger();

    private record Call(String name, CompletableFuture<?> future) {}

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SEEDS);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        singleThread.shutdownNow();
        cluster.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyFutureCompletesExactlyOnce(int seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        SkeinClient client = client(random);
        if (random.nextInt(4) > 0) {
            publish(client).get();
        }
        List<CompletableFuture<Void>> running = random.longs(THREADS)
                .mapToObj(own -> CompletableFuture.runAsync(() -> run(client, new Random(own)), threads))
                .toList();
        running.forEach(CompletableFuture::join);

        for (Call call : calls) {
            outcome(call).ifPresent(failure -> assertNotEquals(Reason.INTERNAL, failure.reason(), failure::toString));
        }
        checkPublishes(client.stats());
        closedEvents.forEach(count -> assertEquals(1, count.get(), "Closed events of one subscription"));
    }

    private SkeinClient client(Random random) {
        SkeinClientBuilder builder = SkeinClient.builder()
                .endpoints(nodes.stream().map(TwinNode::endpoint).toList())
                .region("us")
                .followRoutes(random.nextBoolean())
                .closeTimeout(Duration.ofMillis(random.nextInt(3) * 20L));
        return switch (random.nextInt(3)) {
            case 0 -> builder.callbackExecutor(singleThread).build();
            case 1 -> builder.callbackExecutor(Runnable::run).build();
            default -> builder.build();
        };
    }

    /** Each thread closes the client somewhere in its second half, and goes on calling it. */
    private void run(SkeinClient client, Random random) {
        int closeAt = STEPS / 2 + random.nextInt(STEPS / 2);
        for (int step = 0; step < STEPS; step++) {
            if (step == closeAt) {
                client.close();
            }
            step(client, random);
        }
    }

    private void step(SkeinClient client, Random random) {
        TwinNode node = nodes.get(random.nextInt(nodes.size()));
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> track("history", client.history(HistoryQuery.oldestFirst(ROOM)));
            case 3 -> track("describeChannel", client.describeChannel(ROOM));
            case 4 -> track("routes", client.routes());
            case 5 -> track("status", client.admin().status(false));
            case 6 -> track("keys", client.adminAt(node.endpoint()).keys());
            case 7 -> track("enter", client.presence(ROOM).enter(Payload.of("here")));
            case 8 -> track("leave", client.presence(ROOM).leave());
            case 9 -> track("members", client.presence(ROOM).members());
            case 10 -> track("watch", client.presence(ROOM).watch(change -> {}));
            case 11 -> track("flush", client.flush());
            case 12 -> subscribe(client, random.nextBoolean());
            case 13 -> disturb(client, node, random);
            case 14 -> awaitBriefly(publish(client));
            default -> track("publish", publish(client));
        }
    }

    private static void disturb(SkeinClient client, TwinNode node, Random random) {
        switch (random.nextInt(8)) {
            case 0 -> node.breakSessions();
            case 1 -> node.breakAfterNextPublish();
            case 2 -> node.goAway();
            case 3 -> client.reattach();
            case 4 -> node.kill();
            default -> {}
        }
    }

    /** Lets the client make progress, so that later steps meet calls in every stage. */
    private void awaitBriefly(CompletableFuture<Receipt> publish) {
        track("publish", publish);
        publish.handle((receipt, failure) -> true)
                .completeOnTimeout(false, 5, TimeUnit.MILLISECONDS)
                .join();
    }

    private CompletableFuture<Receipt> publish(SkeinClient client) {
        String text = "m" + texts.incrementAndGet();
        CompletableFuture<Receipt> receipt = client.publish(ROOM, OutgoingMessage.of(text));
        publishes.put(text, receipt);
        return receipt;
    }

    private void subscribe(SkeinClient client, boolean closeAtOnce) {
        AtomicInteger count = new AtomicInteger();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Subscription subscription;
        try {
            subscription = client.subscribe(ROOM, SubscribeOptions.fromLatest(), event -> {
                if (event instanceof Closed) {
                    count.incrementAndGet();
                    ended.complete(null);
                }
            });
        } catch (IllegalStateException alreadyClosed) {
            return;
        }
        closedEvents.add(count);
        track("started", subscription.started());
        track("Closed event", ended);
        if (closeAtOnce) {
            subscription.close();
        }
    }

    private void track(String name, CompletableFuture<?> future) {
        calls.add(new Call(name, future));
    }

    /** A future hides a second outcome, but the counters do not. */
    private void checkPublishes(ClientStats stats) throws InterruptedException {
        List<String> stored = cluster.texts(ROOM);
        int acknowledged = 0;
        for (Map.Entry<String, CompletableFuture<Receipt>> publish : publishes.entrySet()) {
            Optional<SkeinException> failure = outcome(new Call("publish", publish.getValue()));
            int copies = Collections.frequency(stored, publish.getKey());
            if (failure.isEmpty()) {
                acknowledged++;
                assertEquals(1, copies, "copies of an acknowledged message");
            } else {
                assertTrue(copies <= 1, "a message was stored twice");
                assertFalse(copies == 1 && !failure.get().outcomeUnknown(), "a refused message was stored");
            }
        }
        assertEquals(acknowledged, stats.publishesAcknowledged());
        assertEquals(publishes.size() - acknowledged, stats.publishesFailed());
        assertEquals(0, stats.messagesUnanswered());
    }

    private static Optional<SkeinException> outcome(Call call) throws InterruptedException {
        try {
            call.future().get(20, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (ExecutionException failed) {
            return Optional.of(assertInstanceOf(SkeinException.class, failed.getCause(), call.name()));
        } catch (TimeoutException never) {
            return fail(call.name() + " never completed");
        }
    }
}
