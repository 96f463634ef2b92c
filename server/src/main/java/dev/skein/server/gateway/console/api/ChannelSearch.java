package dev.skein.server.gateway.console.api;

import dev.skein.proto.admin.v1.ChannelSummary;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of a namespace's channels by merging the sorted lists of its shards.
 *
 * <p>A round reads one batch from every shard. A shard whose batch is full may have more names right after it, so the
 * merged list is complete only up to the smallest last name of the full batches: the horizon. Matches beyond the
 * horizon are dropped, and the next round or page starts there. Thread-safe; one instance serves one request.
 */
final class ChannelSearch {

    static final int PAGE_CHANNELS = 50;

    /** Reached: the page ends early, and names the place to continue. */
    static final int EXAMINED_MAX = 50_000;

    /** What one read of a shard returns at most. */
    private static final int BATCH_MAX = 1_000;

    private static final int PARALLEL_READS = 4;

    /** The order of the shards' tables, which differs from that of Java's strings above U+FFFF. */
    static final Comparator<String> BYTE_ORDER =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    /** Reads the channels of one shard. */
    interface Shards {

        /** The first names after a name, in byte order; empty if no replica responds. May exceed the limit. */
        CompletableFuture<Optional<List<ChannelSummary>>> read(int shard, String prefix, String after, int limit);
    }

    /**
     * A page.
     *
     * @param next the name after which the search continues; null at the end
     * @param unavailable shards whose channels may be missing
     */
    record Page(List<ChannelSummary> channels, @Nullable String next, List<Integer> unavailable) {}

    private final Shards shards;
    private final int shardCount;
    private final int nameOffset;
    private final String prefix;
    private final String part;
    private final int batch;

    /** At most one more than a page, which shows that a next page exists. */
    private final NavigableMap<String, ChannelSummary> matches = new TreeMap<>(BYTE_ORDER);

    private final SortedSet<Integer> unavailable = new TreeSet<>();
    private @Nullable String horizon;
    private int nextShard;
    private int examined;

    /** @param search {@code PREFIX*}, or a part of the name in any case; may begin with the namespace and a colon */
    ChannelSearch(Shards shards, String namespace, int shardCount, String search) {
        this.shards = shards;
        this.shardCount = shardCount;
        String qualifier = namespace + ":";
        String stripped = search.strip();
        String text = stripped.startsWith(qualifier) ? stripped.substring(qualifier.length()) : stripped;
        boolean byPrefix = text.endsWith("*");
        nameOffset = qualifier.length();
        prefix = qualifier + (byPrefix ? text.substring(0, text.length() - 1) : "");
        part = byPrefix ? "" : text.toLowerCase(Locale.ROOT);
        batch = Math.max(PAGE_CHANNELS + 1, part.isEmpty() ? 0 : Math.min(BATCH_MAX, EXAMINED_MAX / shardCount));
    }

    /** What every name that it examines begins with, after the namespace. */
    String namePrefix() {
        return prefix.substring(nameOffset);
    }

    /** @param after the {@code next} of the previous page; empty for the first page */
    CompletableFuture<Page> page(String after) {
        // A shard returns nothing if the name after the starting point lacks the prefix.
        String start = BYTE_ORDER.compare(after, prefix) < 0 ? "" : after;
        CompletableFuture<?>[] readers = Stream.generate(() -> readRemaining(start))
                .limit(PARALLEL_READS)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(readers).thenCompose(read -> {
            Page page = endRound();
            return page.next() != null && needsMore() ? page(page.next()) : CompletableFuture.completedFuture(page);
        });
    }

    /** Loops over reads that complete at once, because recursion over 1,024 shards could overflow the stack. */
    private CompletableFuture<Void> readRemaining(String after) {
        for (int shard = takeShard(); shard < shardCount; shard = takeShard()) {
            int number = shard;
            CompletableFuture<Void> read =
                    shards.read(shard, prefix, after, batch).thenAccept(channels -> add(number, channels));
            if (!read.isDone() || read.isCompletedExceptionally()) {
                return read.thenCompose(added -> readRemaining(after));
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private synchronized int takeShard() {
        return nextShard++;
    }

    private synchronized void add(int shard, Optional<List<ChannelSummary>> read) {
        if (read.isEmpty()) {
            unavailable.add(shard);
            return;
        }
        List<ChannelSummary> channels = read.get();
        examined += channels.size();
        for (ChannelSummary channel : channels) {
            String name = channel.getChannel();
            if (name.substring(nameOffset).toLowerCase(Locale.ROOT).contains(part)) {
                matches.put(name, channel);
                if (matches.size() > PAGE_CHANNELS + 1) {
                    matches.pollLastEntry();
                }
            }
        }
        if (channels.size() >= batch) {
            String last = channels.getLast().getChannel();
            horizon = horizon == null || BYTE_ORDER.compare(last, horizon) < 0 ? last : horizon;
        }
    }

    private synchronized Page endRound() {
        String next = horizon;
        horizon = null;
        nextShard = 0;
        if (next != null) {
            matches.tailMap(next, false).clear();
        }
        List<ChannelSummary> channels = new ArrayList<>(matches.values());
        if (channels.size() > PAGE_CHANNELS) {
            channels.remove(PAGE_CHANNELS);
            next = channels.get(PAGE_CHANNELS - 1).getChannel();
        }
        return new Page(channels, next, List.copyOf(unavailable));
    }

    private synchronized boolean needsMore() {
        return matches.size() <= PAGE_CHANNELS && examined < EXAMINED_MAX;
    }
}
