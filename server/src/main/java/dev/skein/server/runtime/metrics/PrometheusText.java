package dev.skein.server.runtime.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import dev.skein.server.runtime.metrics.BucketedRegistry.Bucketed;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * Converts a Dropwizard registry to the Prometheus Java client's data model, and has the client write the text format.
 * A metric is left out if its family already has another type or the same labels. Thread-safe.
 */
public final class PrometheusText {
    /** What to send as Content-Type. */
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};

    private final MetricRegistry registry;

    public PrometheusText(MetricRegistry registry) {
        this.registry = registry;
    }

    /** The whole page. */
    public String write() {
        Map<String, Family> families = new TreeMap<>();
        new TreeMap<>(registry.getMetrics()).forEach((dotted, metric) -> {
            MetricName name = MetricName.parse(dotted);
            Kind kind = Kind.of(metric);
            Family family = families.computeIfAbsent(
                    without(name.family(), kind.suffix) + kind.suffix,
                    full -> new Family(full, kind, new LinkedHashMap<>()));
            if (family.kind() == kind) {
                family.metrics().putIfAbsent(name.prometheusLabels(), metric);
            }
        });
        List<MetricSnapshot> snapshots = new ArrayList<>();
        families.values().forEach(family -> snapshots.addAll(family.snapshots()));
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(page, new MetricSnapshots(snapshots));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return page.toString(StandardCharsets.UTF_8);
    }

    private static String without(String name, String suffix) {
        return name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
    }

    private enum Kind {
        /** Dropwizard's counters too, because they may decrease. */
        GAUGE(""),
        METER("_total"),
        TIMER("_seconds"),
        HISTOGRAM("");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }

        static Kind of(Metric metric) {
            if (metric instanceof Sampling) {
                return metric instanceof Timer ? TIMER : HISTOGRAM;
            }
            return metric instanceof Meter ? METER : GAUGE;
        }
    }

    private record Family(String name, Kind kind, Map<Labels, Metric> metrics) {
        /** A name has one type, and the plain names were released as summaries, so the histograms have their own. */
        List<MetricSnapshot> snapshots() {
            return switch (kind) {
                case GAUGE -> List.of(gauge());
                case METER -> List.of(counter());
                case TIMER ->
                    List.of(
                            summary(BucketedRegistry.NANOS_PER_SECOND),
                            histogram(without(name, kind.suffix) + "_duration_seconds"));
                case HISTOGRAM -> List.of(summary(1), histogram(name + "_distribution"));
            };
        }

        private MetricSnapshot gauge() {
            GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricHelp.of(name));
            metrics.forEach((labels, metric) -> number(metric)
                    .ifPresent(value -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                            .labels(labels)
                            .value(value)
                            .build())));
            return gauge.build();
        }

        private MetricSnapshot counter() {
            CounterSnapshot.Builder counter =
                    CounterSnapshot.builder().name(without(name, kind.suffix)).help(MetricHelp.of(name));
            metrics.forEach((labels, metric) -> counter.dataPoint(CounterDataPointSnapshot.builder()
                    .labels(labels)
                    .value((double) ((Meter) metric).getCount())
                    .build()));
            return counter.build();
        }

        private MetricSnapshot summary(double divisor) {
            SummarySnapshot.Builder summary =
                    SummarySnapshot.builder().name(name).help(MetricHelp.of(name));
            metrics.forEach((labels, metric) -> {
                Snapshot values = ((Sampling) metric).getSnapshot();
                Quantiles.Builder quantiles = Quantiles.builder();
                for (double quantile : QUANTILES) {
                    quantiles.quantile(quantile, values.getValue(quantile) / divisor);
                }
                summary.dataPoint(SummaryDataPointSnapshot.builder()
                        .labels(labels)
                        .quantiles(quantiles.build())
                        .count(((Counting) metric).getCount())
                        .sum(
                                metric instanceof Bucketed bucketed
                                        ? bucketed.reservoir().sum()
                                        : Double.NaN)
                        .build());
            });
            return summary.build();
        }

        private MetricSnapshot histogram(String histogramName) {
            HistogramSnapshot.Builder histogram =
                    HistogramSnapshot.builder().name(histogramName).help(MetricHelp.of(name));
            metrics.forEach((labels, metric) -> {
                if (metric instanceof Bucketed bucketed) {
                    histogram.dataPoint(HistogramDataPointSnapshot.builder()
                            .labels(labels)
                            .classicHistogramBuckets(bucketed.reservoir().buckets())
                            .sum(bucketed.reservoir().sum())
                            .build());
                }
            });
            return histogram.build();
        }
    }

    private static OptionalDouble number(Metric metric) {
        Object value;
        try {
            value = metric instanceof Counter counter ? counter.getCount() : ((Gauge<?>) metric).getValue();
        } catch (RuntimeException gone) {
            // What the gauge reads may just have closed.
            return OptionalDouble.empty();
        }
        if (value instanceof Number number) {
            return OptionalDouble.of(number.doubleValue());
        }
        return value instanceof Boolean flag ? OptionalDouble.of(flag ? 1 : 0) : OptionalDouble.empty();
    }
}
