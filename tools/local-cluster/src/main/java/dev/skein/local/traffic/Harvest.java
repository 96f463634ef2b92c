package dev.skein.local.traffic;

import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ReplicaRow;
import dev.skein.local.history.History;
import dev.skein.local.history.Identity;
import dev.skein.local.history.Sighting;
import dev.skein.local.history.Source;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Reads what stays: every channel's history from each region, and every replica's own store from its node. What can't be read is a problem
 * of its own; a run with one has not been proved.
 */
public final class Harvest {

    private static final int STRETCHES_AT_ONCE = 24;
    private static final int STRETCH_MESSAGES = 5_000;
    private static final int ATTEMPTS = 3;
    private static final Executor NODE_AT_A_THREAD = work -> new Thread(work, "harvest").start();

    private final LocalCluster cluster;
    private final Fleet fleet;
    private final SkeinClient operator;
    private final History history;
    private final Homes homes;
    private final Progress progress;
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();

    public Harvest(
            LocalCluster cluster, Fleet fleet, SkeinClient operator, History history, Homes homes, Progress progress) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.operator = operator;
        this.history = history;
        this.homes = homes;
        this.progress = progress;
    }

    /** Answers what could not be read. */
    public List<String> gather(List<String> regions, List<String> channels) throws IOException {
        Leaders leaders = new Leaders(cluster.status(true));
        List<String> led =
                channels.stream().filter(channel -> isLed(leaders, channel)).toList();
        if (led.size() < channels.size()) {
            problems.add((channels.size() - led.size()) + " channels can't be read: their shards have no leader");
        }
        // Expired messages are missing from histories, but replicas still show them.
        List<String> lasting = led.stream()
                .filter(channel -> !history.isExpiring(history.channel(channel)))
                .toList();
        for (String region : regions) {
            try (SkeinClient reader = fleet.reader(region)) {
                histories(reader, region, lasting);
            }
        }
        replicas(leaders, channels);
        return List.copyOf(problems);
    }

    private boolean isLed(Leaders leaders, String channel) {
        return !leaders.regionOf(homes.of(channel).name(), homes.shardOf(channel))
                .isEmpty();
    }

    // ------------------------------------------------------------------ histories

    private void histories(SkeinClient reader, String region, List<String> channels) {
        int source = history.addSource(new Source(Source.Kind.HISTORY, region));
        Set<String> unread = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<List<Stretch>>> cut =
                channels.stream().map(channel -> cut(reader, channel, unread)).toList();
        List<Stretch> all =
                cut.stream().flatMap(stretches -> stretches.join().stream()).toList();
        Queue<Stretch> left = new ConcurrentLinkedQueue<>(all);
        List<CompletableFuture<Void>> lanes = new ArrayList<>();
        for (int lane = 0; lane < STRETCHES_AT_ONCE; lane++) {
            lanes.add(nextStretch(reader, source, left, unread));
        }
        CompletableFuture.allOf(lanes.toArray(CompletableFuture<?>[]::new)).join();
        // In a history's own order, which is looked at as well.
        all.forEach(stretch -> stretch.seen().forEach(history::sighted));
        channels.stream()
                .filter(channel -> !unread.contains(channel))
                .forEach(channel -> history.cover(source, history.channel(channel)));
        progress.say("  " + channels.size() + " channel histories read in " + region);
    }

    /** Every page waits for word from the channel's home, so a long channel is read at several places at once. */
    private CompletableFuture<List<Stretch>> cut(SkeinClient reader, String channel, Set<String> unread) {
        return attempt(() -> reader.describeChannel(channel), ATTEMPTS)
                .thenApply(extent -> LongStream.iterate(
                                extent.firstSerial(),
                                from -> from <= extent.lastSerial(),
                                from -> from + STRETCH_MESSAGES)
                        .mapToObj(from ->
                                new Stretch(channel, Math.max(1, from), from + STRETCH_MESSAGES - 1, new ArrayList<>()))
                        .toList())
                .exceptionally(failure -> {
                    unreadable(channel, failure, unread);
                    return List.of();
                });
    }

    private CompletableFuture<Void> nextStretch(
            SkeinClient reader, int source, Queue<Stretch> left, Set<String> unread) {
        Stretch stretch = left.poll();
        if (stretch == null) {
            return CompletableFuture.completedFuture(null);
        }
        HistoryQuery first = HistoryQuery.oldestFirst(stretch.channel())
                .withFrom(stretch.from())
                .withLimit(HistoryQuery.LIMIT_MAX);
        return pages(reader, source, stretch, first)
                .exceptionally(failure -> {
                    unreadable(stretch.channel(), failure, unread);
                    return null;
                })
                .thenComposeAsync(done -> nextStretch(reader, source, left, unread));
    }

    private void unreadable(String channel, Throwable failure, Set<String> unread) {
        if (unread.add(channel)) {
            problems.add("the history of " + channel + " can't be read: " + failure.getMessage());
        }
    }

    private CompletableFuture<Void> pages(SkeinClient reader, int source, Stretch stretch, HistoryQuery query) {
        return attempt(() -> reader.history(query), ATTEMPTS).thenCompose(page -> {
            note(source, stretch, page);
            Optional<HistoryQuery> next =
                    page.next().filter(there -> there.fromSerial().orElseThrow() <= stretch.to());
            return next.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : pages(reader, source, stretch, next.get());
        });
    }

    private void note(int source, Stretch stretch, HistoryPage page) {
        int channel = history.channel(stretch.channel());
        page.messages().stream()
                .filter(message -> message.serial() <= stretch.to())
                .map(message -> Sightings.of(source, channel, message, homes, System.nanoTime()))
                .forEach(stretch.seen()::add);
        page.gaps()
                .forEach(gap -> problems.add("the history of " + gap.channel() + " has a gap: " + gap.firstSerial()
                        + " to " + gap.lastSerial()));
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> question, int attempts) {
        return question.get()
                .handle((answer, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(answer);
                    }
                    return attempts > 1 ? attempt(question, attempts - 1) : CompletableFuture.<T>failedFuture(failure);
                })
                .thenCompose(next -> next);
    }

    /** Part of a channel: the messages of these serials, and those seen of them, page after page. */
    private record Stretch(String channel, long from, long to, List<Sighting> seen) {}

    // ------------------------------------------------------------------ replicas

    private void replicas(Leaders leaders, List<String> channels) throws IOException {
        List<CompletableFuture<Void>> nodes = new ArrayList<>();
        for (NodeRecord node : cluster.state().storageNodes()) {
            // Each node has its own threads for it; one after the other would take as many times as long.
            nodes.add(CompletableFuture.runAsync(() -> replicas(node, leaders, channels), NODE_AT_A_THREAD));
        }
        CompletableFuture.allOf(nodes.toArray(CompletableFuture<?>[]::new)).join();
    }

    private void replicas(NodeRecord node, Leaders leaders, List<String> channels) {
        if (!node.isAlive()) {
            problems.add("the replicas on " + node.id() + " can't be read: its process isn't running");
            return;
        }
        int source = history.addSource(new Source(Source.Kind.REPLICA, node.id()));
        int shards = 0;
        for (NamespacePlan namespace : homes.namespaces()) {
            for (int shard = 0; shard < namespace.shards(); shard++) {
                Optional<String> fenced = leaders.fenced(namespace.name(), shard, node.id());
                if (fenced.isPresent()) {
                    problems.add("the replica of " + namespace.name() + "/" + shard + " on " + node.id()
                            + " is fenced: " + fenced.get());
                } else if (leaders.holders(namespace.name(), shard).contains(node.id())) {
                    shards += replica(node, source, namespace.name(), shard, channels);
                }
            }
        }
        progress.say("  " + shards + " replicas read on " + node.id());
    }

    private int replica(NodeRecord node, int source, String namespace, int shard, List<String> channels) {
        Queue<ReplicaRow> rows = new ArrayDeque<>();
        for (int attempt = 1; ; attempt++) {
            try {
                rows.clear();
                operator.adminAt(node.client())
                        .dumpReplica(namespace, shard, rows::add)
                        .join();
                break;
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS) {
                    history.unreadable("the replica of " + namespace + "/" + shard + " on " + node.id() + " ("
                            + e.getMessage() + ")");
                    return 0;
                }
            }
        }
        rows.forEach(row -> note(source, row));
        channels.stream()
                .filter(channel -> homes.of(channel).name().equals(namespace) && homes.shardOf(channel) == shard)
                .forEach(channel -> history.cover(source, history.channel(channel)));
        return 1;
    }

    private void note(int source, ReplicaRow row) {
        if (row.serial() == 0) {
            return;
        }
        history.sighted(new Sighting(
                source,
                history.channel(row.channel()),
                row.epoch(),
                row.serial(),
                -1,
                row.payloadCrc(),
                Identity.producer(row.producer(), row.sequence(), homes.shardKey(row.channel())),
                row.time().toEpochMilli(),
                System.nanoTime()));
    }
}
