package dev.skein.server.gateway.console;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import dev.skein.proto.gossip.v1.NodeVitals;
import dev.skein.proto.gossip.v1.RecentTimes;
import dev.skein.server.runtime.metrics.BucketedRegistry;
import dev.skein.server.runtime.metrics.PublishStage;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** The times of publishes and deliveries: what this node has recorded lately, and percentiles over all nodes. */
final class Latencies {

    /** Longer than gossip takes, so that a slow publisher gives a line without holes. */
    private static final int WINDOW_SAMPLES = 10;

    private static final double MILLIS_A_SECOND = 1_000;

    private final Map<String, Timer> timers = new HashMap<>();
    private final ArrayDeque<Map<String, long[]>> window = new ArrayDeque<>();

    Latencies(MetricRegistry metrics) {
        timers.put("ack", metrics.timer("publish.ack"));
        timers.put("delivery", metrics.timer("deliver.latency"));
        PublishStage.timers(metrics).forEach((stage, timer) -> timers.put(stage.label() + "Stage", timer));
        sample();
    }

    /** What was recorded since the oldest sample of the window. Called by one thread. */
    Map<String, RecentTimes> sample() {
        Map<String, long[]> now = Map.copyOf(Maps.transformValues(timers, BucketedRegistry::counts));
        window.add(now);
        Map<String, long[]> oldest = window.size() > WINDOW_SAMPLES ? window.remove() : window.element();
        Map<String, RecentTimes> recent = new HashMap<>();
        now.forEach((name, counts) -> {
            long[] before = Objects.requireNonNull(oldest.get(name));
            if (!Arrays.equals(before, counts)) {
                RecentTimes.Builder times = RecentTimes.newBuilder();
                IntStream.range(0, counts.length).forEach(bucket -> times.addCounts(counts[bucket] - before[bucket]));
                recent.put(name, times.build());
            }
        });
        return recent;
    }

    /** In milliseconds, by the name of their line. A timer that no node has used lately has none. */
    static Map<String, Double> percentiles(Collection<NodeVitals> nodes) {
        Map<String, long[]> sums = new HashMap<>();
        for (NodeVitals node : nodes) {
            node.getRecentTimesMap()
                    .forEach((name, times) -> sums.merge(name, Longs.toArray(times.getCountsList()), Latencies::sum));
        }
        Map<String, Double> lines = new HashMap<>();
        sums.forEach((name, counts) -> Map.of("P50Ms", 0.5, "P99Ms", 0.99)
                .forEach((suffix, quantile) -> BucketedRegistry.quantileSeconds(counts, quantile)
                        .ifPresent(seconds -> lines.put(name + suffix, seconds * MILLIS_A_SECOND))));
        return lines;
    }

    private static long[] sum(long[] one, long[] other) {
        return IntStream.range(0, Math.min(one.length, other.length))
                .mapToLong(bucket -> one[bucket] + other[bucket])
                .toArray();
    }
}
