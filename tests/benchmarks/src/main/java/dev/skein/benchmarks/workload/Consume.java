package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.ConsumerGroup;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** A new consumer group works through a backlog. A run ends when every acknowledgement is confirmed. */
final class Consume implements Workload {

    @Override
    public String name() {
        return "consume";
    }

    @Override
    public String about() {
        return "acknowledged messages a second of a consumer group with four workers";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 3, 1_000), Shape.of(1_024, 12, 1_000));
    }

    /** Kafka's consumer groups commit offsets, and do not acknowledge single messages. */
    @Override
    public boolean suits(Target target) {
        return target.suits(name()) && (target.isSkein() || target.name().equals("nats"));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        Consuming exercise = new Consuming(target, shape, Catchup.fill(target, shape, settings));
        long until = System.nanoTime() + settings.warmup().toNanos();
        while (until - System.nanoTime() > 0) {
            exercise.measure();
        }
        return exercise;
    }

    private static final class Consuming implements Exercise {

        private final RunningTarget target;
        private final Shape shape;
        private final long messages;
        private int runs;

        Consuming(RunningTarget target, Shape shape, long messages) {
            this.target = target;
            this.shape = shape;
            this.messages = messages;
        }

        @Override
        public Figures measure() throws IOException {
            try (ConsumerGroup group = target.createGroup("bench-" + ++runs)) {
                UsageMeter meter = Measuring.meter(target);
                group.start();
                new Watch(group::handled).await("consuming", messages);
                new Watch(() -> confirmed(group)).await("confirming", messages);
                Usage usage = meter.read();
                Figures figures = Figures.none()
                        .with(Figure.MSGS_PER_SEC, messages / usage.seconds())
                        .with(Figure.DUPLICATES, (double) (group.handled() - messages));
                return Measuring.cost(figures, usage, messages, messages * shape.payloadBytes());
            }
        }

        private static long confirmed(ConsumerGroup group) {
            try {
                return group.confirmed();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {}
    }
}
