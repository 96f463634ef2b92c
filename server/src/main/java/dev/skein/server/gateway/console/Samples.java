package dev.skein.server.gateway.console;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import dev.skein.server.runtime.metrics.PublishStage;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Figures of this node and the cluster over the last minutes, one of each for every look. Used by one thread. */
final class Samples {

    private static final int KEPT = 180;
    private static final int REUSES_MAX = 14;
    private static final double NANOS_A_SECOND = 1e9;
    private static final double NANOS_A_MILLI = 1e6;

    private final MetricRegistry metrics;
    private final Meter published;
    private final Meter delivered;
    private final Timer acknowledged;
    private final Timer latency;
    private final Map<PublishStage, Timer> stages;
    private final Map<String, ArrayDeque<Double>> lines = new LinkedHashMap<>();
    private final Map<String, Double> percentiles = new LinkedHashMap<>();
    private long lastNanos;
    private long lastPublished;
    private long lastDelivered;
    private int reusesLeft;
    private boolean begun;

    Samples(MetricRegistry metrics) {
        this.metrics = metrics;
        this.published = metrics.meter("publish.messages");
        this.delivered = metrics.meter("deliver.messages");
        this.acknowledged = metrics.timer("publish.ack");
        this.latency = metrics.timer("deliver.latency");
        this.stages = PublishStage.timers(metrics);
    }

    /**
     * @param cluster figures of the whole cluster, by the name of their line
     * @param shown whether anybody looks. If not, percentiles are reused, because each timer's take a sort
     */
    void take(long nowNanos, Map<String, Double> cluster, boolean shown) {
        long nowPublished = published.getCount();
        long nowDelivered = delivered.getCount();
        double seconds = (nowNanos - lastNanos) / NANOS_A_SECOND;
        if (begun && seconds > 0) {
            if (shown || --reusesLeft < 0) {
                reusesLeft = REUSES_MAX;
                readPercentiles();
            }
            add("publishedPerSecond", (nowPublished - lastPublished) / seconds);
            add("deliveredPerSecond", (nowDelivered - lastDelivered) / seconds);
            percentiles.forEach(this::add);
            add("sessions", gauge("sessions.open") + gauge("edge.sessions"));
            cluster.forEach(this::add);
        }
        begun = true;
        lastNanos = nowNanos;
        lastPublished = nowPublished;
        lastDelivered = nowDelivered;
    }

    /** The oldest first, of each figure as many. */
    Map<String, List<Double>> lines() {
        Map<String, List<Double>> copies = new LinkedHashMap<>();
        lines.forEach((name, line) -> copies.put(name, List.copyOf(line)));
        return copies;
    }

    private void readPercentiles() {
        Snapshot acks = acknowledged.getSnapshot();
        Snapshot deliveries = latency.getSnapshot();
        percentiles.put("ackP50Ms", acks.getMedian() / NANOS_A_MILLI);
        percentiles.put("ackP99Ms", acks.get99thPercentile() / NANOS_A_MILLI);
        percentiles.put("deliveryP50Ms", deliveries.getMedian() / NANOS_A_MILLI);
        percentiles.put("deliveryP99Ms", deliveries.get99thPercentile() / NANOS_A_MILLI);
        stages.forEach((stage, timer) -> percentiles.put(
                stage.label() + "StageP99Ms", timer.getSnapshot().get99thPercentile() / NANOS_A_MILLI));
    }

    private void add(String name, double value) {
        ArrayDeque<Double> line = lines.computeIfAbsent(name, each -> new ArrayDeque<>(KEPT));
        if (line.size() == KEPT) {
            line.remove();
        }
        line.add(Math.round(value * 100) / 100.0);
    }

    private double gauge(String name) {
        return metrics.getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number
                ? number.doubleValue()
                : 0;
    }
}
