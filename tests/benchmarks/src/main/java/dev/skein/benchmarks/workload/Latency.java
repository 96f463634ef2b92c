package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.RunningTarget.Aim;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** At a fixed, modest rate: how long from a message's intended time to its acknowledgement, and to its delivery to a subscriber of every channel. */
final class Latency implements Workload {

    private static final Duration DRAIN = Duration.ofSeconds(10);
    private static final int SECONDS_OF_BACKLOG = 10;

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public String about() {
        return "publish to acknowledgement and to delivery at 2,000 and 200 messages a second";
    }

    @Override
    public List<Shape> shapes() {
        Shape shape = Shape.of(100, 12, 100);
        return List.of(shape.withRate(2_000), shape.withRate(200));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        return new FixedRate(target, shape, settings);
    }

    private static final class FixedRate implements Exercise {

        private final RunningTarget target;
        private final Shape shape;
        private final Settings settings;
        private final Acks acks = new Acks();
        private final LatencyRecorder deliveries = new LatencyRecorder();
        private final LongAdder delivered = new LongAdder();
        private final TargetClient publisher;
        private final TargetClient subscriber;
        private final PublishLoad load;

        FixedRate(RunningTarget target, Shape shape, Settings settings) throws IOException {
            this.target = target;
            this.shape = shape;
            this.settings = settings;
            List<String> channels = Measuring.channels(shape.channels());
            int backlog = shape.ratePerSecond() * SECONDS_OF_BACKLOG;
            subscriber = target.connect(Aim.LATENCY, backlog);
            publisher = target.connect(Aim.LATENCY, backlog);
            load = new PublishLoad(publisher, channels, shape.payloadBytes(), backlog, acks);
            subscriber.subscribe(channels, From.NOW, payload -> {
                deliveries.record(Stamp.intendedNanos(payload), System.nanoTime());
                delivered.increment();
            });
            Measuring.rehearse(settings, this::measure);
        }

        /** Lets the load end and everything arrive. */
        private void settle() throws IOException {
            load.drain(DRAIN);
            long deadline = System.nanoTime() + DRAIN.toNanos();
            while (delivered.sum() < acks.ackedCount() && System.nanoTime() - deadline < 0) {
                Measuring.letPass(Duration.ofMillis(5));
            }
        }

        @Override
        public Figures measure() throws IOException {
            return measure(settings.measure());
        }

        private Figures measure(Duration length) throws IOException {
            long failed = acks.failedCount();
            UsageMeter meter = Measuring.meter(target);
            long before = acks.ackedCount();
            long start = System.nanoTime();
            acks.latencies().open(start);
            deliveries.open(start);
            load.go(shape.ratePerSecond());
            Measuring.letPass(length);
            load.pause();
            long messages = acks.ackedCount() - before;
            Usage usage = meter.read();
            settle();
            Figures figures = Figures.none().with(Figure.MSGS_PER_SEC, messages / usage.seconds());
            figures = Measuring.publishLatency(figures, acks.latencies().take());
            figures = Measuring.deliveryLatency(figures, deliveries.take());
            figures = Measuring.cost(figures, usage, messages, messages * shape.payloadBytes());
            long undelivered = Math.max(0, acks.ackedCount() - delivered.sum());
            return figures.with(Figure.FAILED, acks.failedCount() - failed + acks.inFlight() + undelivered);
        }

        @Override
        public String note() {
            return acks.note();
        }

        @Override
        public void close() {
            load.close();
            publisher.close();
            subscriber.close();
        }
    }
}
