package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.RunningTarget.Aim;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.harness.TargetClient.Receiver;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads everything from the start with one new client, as fast as it comes.
 *
 * @param byPattern whether one pattern subscription reads it, rather than a subscription for each channel
 */
record Catchup(boolean byPattern) implements Workload {

    private static final Duration DRAIN = Duration.ofSeconds(30);

    @Override
    public String name() {
        return byPattern ? "catchup-pattern" : "catchup";
    }

    @Override
    public String about() {
        return "reading everything from the start" + (byPattern ? " through one pattern" : "");
    }

    @Override
    public List<Shape> shapes() {
        Shape few = Shape.of(1_024, 12, 12);
        return byPattern ? List.of(few, Shape.of(100, 12, 10_000)) : List.of(few);
    }

    @Override
    public boolean suits(Target target) {
        return target.suits(name())
                && (!byPattern || target.isSkein() || target.name().equals("nats"));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        Reading reading = new Reading(target, shape, byPattern, fill(target, shape, settings));
        long warmNanos = System.nanoTime() + settings.warmup().toNanos();
        while (warmNanos - System.nanoTime() > 0) {
            reading.measure();
        }
        return reading;
    }

    /** Publishes the backlog, and returns its messages. */
    static long fill(RunningTarget target, Shape shape, Settings settings) throws IOException {
        List<String> channels = Measuring.channels(shape.channels());
        int inFlight = settings.inFlightMax(shape.payloadBytes());
        Acks acks = new Acks();
        try (TargetClient client = target.connect(Aim.THROUGHPUT, inFlight);
                PublishLoad load = new PublishLoad(client, channels, shape.payloadBytes(), inFlight, acks)) {
            load.go(0);
            new Watch(acks::ackedCount).await("publishing", settings.catchupMessages());
            load.drain(DRAIN);
        }
        return acks.ackedCount();
    }

    private record Reading(RunningTarget target, Shape shape, boolean byPattern, long messages) implements Exercise {

        @Override
        public Figures measure() throws IOException {
            LongAdder read = new LongAdder();
            UsageMeter meter = Measuring.meter(target);
            try (TargetClient client = target.connect(Aim.THROUGHPUT, 1)) {
                Receiver receiver = payload -> read.increment();
                AutoCloseable subscription = byPattern
                        ? client.subscribeToAll(receiver)
                        : client.subscribe(Measuring.channels(shape.channels()), From.BEGINNING, receiver);
                new Watch(read::sum).await("reading", messages);
                Usage usage = meter.read();
                Measuring.end(subscription);
                Figures figures = Figures.none().with(Figure.MSGS_PER_SEC, messages / usage.seconds());
                return Measuring.cost(figures, usage, messages, messages * shape.payloadBytes())
                        .without(Figure.BYTES_WRITTEN);
            }
        }

        @Override
        public void close() {}
    }
}
