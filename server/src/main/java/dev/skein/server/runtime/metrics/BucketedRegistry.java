package dev.skein.server.runtime.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.OptionalDouble;
import java.util.stream.LongStream;

/** A registry whose timers and histograms also count into buckets. Code that records values sees no difference. */
public final class BucketedRegistry extends MetricRegistry {
    static final double NANOS_PER_SECOND = 1e9;

    private static final double[] SECONDS = {
        0.0001,
        0.00025,
        0.0005,
        0.001,
        0.0025,
        0.005,
        0.01,
        0.025,
        0.05,
        0.1,
        0.25,
        0.5,
        1,
        2.5,
        5,
        10,
        30,
        Double.POSITIVE_INFINITY
    };
    private static final double[] COUNTS = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, Double.POSITIVE_INFINITY};

    @Override
    public Timer timer(String name) {
        return timer(name, () -> new BucketedTimer(new BucketReservoir(SECONDS, NANOS_PER_SECOND)));
    }

    @Override
    public Histogram histogram(String name) {
        return histogram(name, () -> new BucketedHistogram(new BucketReservoir(COUNTS, 1)));
    }

    /** How many times a timer has recorded in each bucket. A timer of another registry has no buckets. */
    public static long[] counts(Timer timer) {
        return timer instanceof Bucketed bucketed ? bucketed.reservoir().counts() : new long[0];
    }

    /** Estimates a quantile of such counts as Prometheus does, by interpolating in its bucket. Empty without times. */
    public static OptionalDouble quantileSeconds(long[] counts, double quantile) {
        double rank = quantile * LongStream.of(counts).sum();
        for (int bucket = 0; bucket < Math.min(counts.length, SECONDS.length); bucket++) {
            if (counts[bucket] > 0 && rank <= counts[bucket]) {
                double lower = bucket == 0 ? 0 : SECONDS[bucket - 1];
                double width = bucket == SECONDS.length - 1 ? 0 : SECONDS[bucket] - lower;
                return OptionalDouble.of(lower + width * rank / counts[bucket]);
            }
            rank -= counts[bucket];
        }
        return OptionalDouble.empty();
    }

    /** A timer or histogram of this registry. */
    interface Bucketed {
        BucketReservoir reservoir();
    }

    private static final class BucketedTimer extends Timer implements Bucketed {
        private final BucketReservoir reservoir;

        BucketedTimer(BucketReservoir reservoir) {
            super(reservoir);
            this.reservoir = reservoir;
        }

        @Override
        public BucketReservoir reservoir() {
            return reservoir;
        }
    }

    private static final class BucketedHistogram extends Histogram implements Bucketed {
        private final BucketReservoir reservoir;

        BucketedHistogram(BucketReservoir reservoir) {
            super(reservoir);
            this.reservoir = reservoir;
        }

        @Override
        public BucketReservoir reservoir() {
            return reservoir;
        }
    }
}
