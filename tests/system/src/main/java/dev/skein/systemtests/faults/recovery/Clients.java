package dev.skein.systemtests.faults.recovery;

import static dev.skein.client.BlockingClient.await;

import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.local.check.RecoveryHolds.Acknowledged;
import dev.skein.local.check.RecoveryHolds.Followed;
import dev.skein.local.check.RecoveryHolds.Seen;
import dev.skein.local.launch.LocalCluster;
import dev.skein.systemtests.faults.environment.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients of a recovery run. In each region, one may move to any node and one stays with the region's own. All of
 * them publish to every channel and subscribe to it. The main thread calls; a timer publishes.
 */
final class Clients implements AutoCloseable {

    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 50;

    private final List<String> channels;
    private final List<SkeinClient> all = new ArrayList<>();
    /** Stays with the surviving nodes. */
    private final SkeinClient local;

    private final List<Watcher> witnesses;
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<Acknowledged> receipts = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong published = new AtomicLong();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    Clients(LocalCluster cluster, String survivor, List<String> channels) throws IOException {
        this.channels = channels;
        this.local = connect(cluster, survivor, false);
        this.witnesses = watch("a subscriber at the survivors", local);
        for (String region : cluster.state().plan().regions()) {
            watch("a subscriber in " + region, connect(cluster, region, true));
            if (!region.equals(survivor)) {
                connect(cluster, region, false);
            }
        }
    }

    /** @param rate messages a second, of all clients together */
    void start(int rate) {
        timer.scheduleAtFixedRate(this::publish, 0, 1_000_000 / rate, TimeUnit.MICROSECONDS);
    }

    /** What the surviving nodes have delivered so far. */
    List<Seen> delivered() {
        return witnesses.stream()
                .flatMap(witness -> witness.messages().stream())
                .toList();
    }

    List<Acknowledged> receipts() {
        return List.copyOf(receipts);
    }

    /** Waits until every channel has this many receipts for publishes that begin from now on. */
    void awaitReceipts(int each, Duration timeout) throws IOException, InterruptedException {
        long since = System.nanoTime();
        while (!channels.stream().allMatch(channel -> receiptsSince(channel, since) >= each)) {
            if (!Pause.upTo(POLL_MILLIS, since + timeout.toNanos())) {
                throw new IOException(
                        "not every channel got " + each + " receipts within " + timeout.toSeconds() + " s");
            }
        }
    }

    /**
     * Stops publishing, and reads every channel. Each first gets so many more messages that no serial that was ever
     * acknowledged is unused.
     */
    Map<String, List<Seen>> finalHistories(Duration timeout) throws InterruptedException {
        timer.shutdown();
        timer.awaitTermination(timeout.toSeconds(), TimeUnit.SECONDS);
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean timeLeft = true;
        while (timeLeft && open.get() > 0) {
            timeLeft = Pause.upTo(POLL_MILLIS, deadline);
        }
        Map<String, List<Seen>> histories = new HashMap<>();
        for (String channel : channels) {
            long highest = messagesOf(channel).mapToLong(Seen::serial).max().orElse(0);
            long serial = 0;
            while (serial <= highest) {
                serial = await(publish(local, channel, PublishOptions.defaults()))
                        .serial();
            }
            histories.put(channel, history(channel));
        }
        return histories;
    }

    /** Resumes after acknowledged messages, mostly around each channel's loss, and ends all subscriptions. */
    List<Followed> finalSubscriptions(Map<String, List<Seen>> histories, Duration timeout) throws InterruptedException {
        histories.forEach((channel, history) -> {
            Set<String> kept = history.stream().map(Seen::payload).collect(Collectors.toSet());
            List<Seen> acknowledged = messagesOf(channel).toList();
            long firstLost = acknowledged.stream()
                    .filter(seen -> !kept.contains(seen.payload()))
                    .mapToLong(Seen::serial)
                    .min()
                    .orElse(0);
            acknowledged.stream()
                    .filter(seen -> Math.abs(seen.serial() - firstLost) <= 2 || seen.serial() % 25 == 0)
                    .forEach(seen ->
                            watchers.add(new Watcher("a resumed subscriber", local, channel, Optional.of(seen))));
        });
        long deadline = System.nanoTime() + timeout.toNanos();
        List<Followed> followed = new ArrayList<>();
        for (Watcher watcher : watchers) {
            followed.add(watcher.finish(
                    histories.getOrDefault(watcher.channel(), List.of()).size(), deadline));
        }
        return followed;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        all.forEach(SkeinClient::close);
    }

    private SkeinClient connect(LocalCluster cluster, String region, boolean moves) throws IOException {
        SkeinClient client = SkeinClient.builder()
                .endpoints(moves ? cluster.endpoints() : cluster.endpoints(region))
                .followRoutes(moves)
                .region(region)
                .httpConnectProxy(cluster.clientProxy(region))
                .closeTimeout(Duration.ZERO)
                .build();
        all.add(client);
        return client;
    }

    private List<Watcher> watch(String name, SkeinClient client) {
        List<Watcher> added = channels.stream()
                .map(channel -> new Watcher(name, client, channel, Optional.empty()))
                .toList();
        watchers.addAll(added);
        return added;
    }

    private void publish() {
        long turn = published.get();
        publish(
                all.get((int) (turn / channels.size() % all.size())),
                channels.get((int) (turn % channels.size())),
                PublishOptions.defaults().withTimeout(PUBLISH_TIMEOUT));
    }

    private CompletableFuture<Receipt> publish(SkeinClient client, String channel, PublishOptions options) {
        String payload = "message-" + published.incrementAndGet();
        long sent = System.nanoTime();
        open.incrementAndGet();
        return client.publish(channel, OutgoingMessage.of(payload), options).whenComplete((receipt, failure) -> {
            if (failure == null) {
                receipts.add(new Acknowledged(new Seen(channel, receipt.epoch(), receipt.serial(), payload), sent));
            }
            open.decrementAndGet();
        });
    }

    private long receiptsSince(String channel, long nanos) {
        return receipts().stream()
                .filter(receipt -> receipt.sentNanos() >= nanos
                        && receipt.message().channel().equals(channel))
                .count();
    }

    private Stream<Seen> messagesOf(String channel) {
        return receipts().stream()
                .map(Acknowledged::message)
                .filter(seen -> seen.channel().equals(channel));
    }

    private List<Seen> history(String channel) {
        List<Seen> history = new ArrayList<>();
        Optional<HistoryQuery> query =
                Optional.of(HistoryQuery.oldestFirst(channel).withLimit(HistoryQuery.LIMIT_MAX));
        while (query.isPresent()) {
            HistoryPage page = await(local.history(query.get()));
            page.messages().forEach(message -> history.add(Watcher.seen(message)));
            query = page.next();
        }
        return history;
    }
}
