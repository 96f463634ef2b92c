package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Saturates a system from the moment it is ready, and compares its early throughput with its warm throughput.
 *
 * <p>The early period is three runs long, and begins after another such period: with runs of 10 s, it is the second
 * half-minute. The warm runs begin after four periods, or after the warm-up if that is longer. The load generator's JVM
 * also starts cold, unless another workload has run before.
 */
final class WarmUp implements Workload {

    private static final int RUNS_PER_PERIOD = 3;
    private static final int PERIODS_UNTIL_WARM = 4;

    @Override
    public String name() {
        return "warm-up";
    }

    @Override
    public String about() {
        return "throughput from 30 to 60 s after the start, against that after 120 s (scales with --seconds)";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 12, 1_000));
    }

    @Override
    public boolean suits(Durability durability) {
        return durability == Durability.FSYNC_QUORUM;
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        Duration period = settings.measure().multipliedBy(RUNS_PER_PERIOD);
        Saturation saturation = new Saturation(target, shape, settings.withWarmup(Duration.ZERO));
        try {
            double first = saturation.messagesPerSecond(period);
            double second = saturation.messagesPerSecond(period);
            Duration usual = period.multipliedBy(PERIODS_UNTIL_WARM);
            Duration warm = settings.warmup().compareTo(usual) > 0 ? settings.warmup() : usual;
            Measuring.letPass(warm.minus(period.multipliedBy(2)));
            return new Warm(saturation, first, second);
        } catch (IOException | RuntimeException e) {
            saturation.close();
            throw e;
        }
    }

    private record Warm(Saturation saturation, double firstPerSecond, double secondPerSecond) implements Exercise {

        @Override
        public Figures measure() throws IOException {
            Figures warm = saturation.measure();
            return warm.with(Figure.FIRST_PERIOD_PER_SEC, firstPerSecond)
                    .with(Figure.SECOND_PERIOD_PER_SEC, secondPerSecond)
                    .with(
                            Figure.SECOND_PERIOD_SHARE,
                            secondPerSecond / warm.get(Figure.MSGS_PER_SEC).orElse(Double.NaN));
        }

        @Override
        public String note() {
            return saturation.note();
        }

        @Override
        public void close() {
            saturation.close();
        }
    }
}
