package dev.skein.server.runtime.metrics;

import com.codahale.metrics.ExponentiallyDecayingReservoir;
import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Dropwizard's default reservoir, plus what Prometheus needs and a sample cannot give: the exact sum and bucket counts
 * since the start. Thread-safe.
 */
final class BucketReservoir implements Reservoir {
    private final Reservoir sample = new ExponentiallyDecayingReservoir();
    private final DoubleAdder sum = new DoubleAdder();
    private final double[] bounds;
    private final double divisor;
    private final LongAdder[] counts;

    /**
     * @param bounds ascending inclusive upper bounds in the exposed unit, the last one infinite
     * @param divisor recorded units per exposed unit
     */
    BucketReservoir(double[] bounds, double divisor) {
        this.bounds = bounds;
        this.divisor = divisor;
        this.counts = Stream.generate(LongAdder::new).limit(bounds.length).toArray(LongAdder[]::new);
    }

    @Override
    public void update(long value) {
        sample.update(value);
        sum.add((double) value);
        int found = Arrays.binarySearch(bounds, value / divisor);
        counts[found >= 0 ? found : -found - 1].increment();
    }

    @Override
    public int size() {
        return sample.size();
    }

    @Override
    public Snapshot getSnapshot() {
        return sample.getSnapshot();
    }

    double sum() {
        return sum.sum() / divisor;
    }

    ClassicHistogramBuckets buckets() {
        return ClassicHistogramBuckets.of(bounds, counts());
    }

    long[] counts() {
        return Stream.of(counts).mapToLong(LongAdder::sum).toArray();
    }
}
