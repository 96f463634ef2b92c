package dev.skein.server.gateway.console;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.NodeVitals;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The figures that this node gossips, so that the console of any node can show the whole cluster. They are read from
 * the node's metrics. One thread samples; any thread reads.
 */
public final class Vitals implements Supplier<NodeVitals> {

    /** How often to call {@link #sample()}. */
    public static final long SAMPLE_MILLIS = 1_000;

    private static final double NANOS_A_SECOND = 1e9;
    private static final long MEBIBYTE = 1 << 20;

    /** The expiry is derived from a gauge in whole seconds, so it seems to move by about that much. */
    private static final long EXPIRY_JITTER_MILLIS = 60_000;

    private final MetricRegistry metrics;
    private final TimeSource time;
    private final Meter published;
    private final Meter delivered;
    private final Latencies latencies;
    private long lastNanos;
    private long lastPublished;
    private long lastDelivered;
    private volatile NodeVitals latest;

    /** @param version the release that this node runs */
    public Vitals(String version, MetricRegistry metrics, TimeSource time) {
        this.metrics = metrics;
        this.time = time;
        this.published = metrics.meter("publish.messages");
        this.delivered = metrics.meter("deliver.messages");
        this.latencies = new Latencies(metrics);
        this.lastNanos = time.nanoTime();
        this.latest = NodeVitals.newBuilder().setVersion(version).build();
    }

    /** Takes a sample. Values are rounded, because every change makes gossip send the node's record again. */
    public void sample() {
        long now = time.nanoTime();
        double seconds = (now - lastNanos) / NANOS_A_SECOND;
        if (seconds <= 0) {
            return;
        }
        long nowPublished = published.getCount();
        long nowDelivered = delivered.getCount();
        long free = gauge("disk.free_bytes").orElse(-1);
        long total = gauge("disk.total_bytes").orElse(-1);
        boolean hasDisk = free >= 0 && total > 0;
        latest = latest.toBuilder()
                .setDiskFreeBytes(hasDisk ? free / MEBIBYTE * MEBIBYTE : 0)
                .setDiskTotalBytes(hasDisk ? total : 0)
                .setCertificateExpiresMs(certificateExpiry())
                .setPublishedPerSecond(rate(nowPublished - lastPublished, seconds))
                .setDeliveredPerSecond(rate(nowDelivered - lastDelivered, seconds))
                .clearRecentTimes()
                .putAllRecentTimes(latencies.sample())
                .build();
        lastNanos = now;
        lastPublished = nowPublished;
        lastDelivered = nowDelivered;
    }

    /** The last sample. */
    @Override
    public NodeVitals get() {
        return latest;
    }

    private long certificateExpiry() {
        long expiry = Stream.of("tls.certificate.seconds_left", "edge.certificate.seconds_left")
                .flatMapToLong(name -> gauge(name).stream())
                .map(seconds -> time.wallMillis() + TimeUnit.SECONDS.toMillis(seconds))
                .min()
                .orElse(0);
        long known = latest.getCertificateExpiresMs();
        return Math.abs(expiry - known) < EXPIRY_JITTER_MILLIS ? known : expiry;
    }

    private static double rate(long count, double seconds) {
        return Math.round(count / seconds * 10) / 10.0;
    }

    private OptionalLong gauge(String name) {
        return metrics.getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number
                ? OptionalLong.of(number.longValue())
                : OptionalLong.empty();
    }
}
