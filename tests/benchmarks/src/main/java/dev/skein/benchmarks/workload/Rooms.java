package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.workload.Workload.Exercise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Saturation as a chat service meets it: random channels, message ids, subscribers, pages, expiry and snapshots. */
final class Rooms implements Workload {

    /** A fixed share, so that deliveries per message do not fall as channels are added. */
    private static final int CHANNELS_PER_SUBSCRIBER = 200;

    private static final int SNAPSHOTS_PER_RUN = 2;
    private static final Duration DRAIN = Duration.ofSeconds(15);

    @Override
    public String name() {
        return "rooms";
    }

    @Override
    public String about() {
        return "up to a million channels with ids, subscribers, pages, expiry and snapshots";
    }

    @Override
    public List<Shape> shapes() {
        List<Shape> uniform = Stream.of(1_000, 100_000, 1_000_000)
                .map(channels -> Shape.of(100, 12, channels))
                .toList();
        return Stream.concat(uniform.stream(), uniform.stream().map(Shape::skewed))
                .toList();
    }

    @Override
    public Duration retention(Settings settings) {
        return Duration.ofSeconds(Math.max(1, settings.warmup().toSeconds()));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        Traffic traffic = new Traffic(target, shape, settings);
        try {
            traffic.warmUp();
            return traffic;
        } catch (IOException | RuntimeException failed) {
            traffic.close();
            throw failed;
        }
    }

    private static final class Traffic implements Exercise {
        private final RunningTarget target;
        private final Shape shape;
        private final Settings settings;
        private final Acks acks = new Acks();
        private final LongAdder deliveries = new LongAdder();
        private final RoomClient publisher;
        private final RoomClient reader;
        private final PublishLoad load;
        private final RoomOpeners openers;
        private AutoCloseable subscriptions = () -> {};

        Traffic(RunningTarget target, Shape shape, Settings settings) throws IOException {
            this.target = target;
            this.shape = shape;
            this.settings = settings;
            int inFlight = settings.inFlightMax(shape.payloadBytes());
            publisher = target.connectRooms(inFlight);
            reader = target.connectRooms(inFlight);
            load = PublishLoad.withIds(publisher, RoomPicker.forPublisher(shape), shape.payloadBytes(), inFlight, acks);
            openers = new RoomOpeners(reader, shape);
        }

        /** Afterwards every channel exists, and messages are expiring. */
        void warmUp() throws IOException {
            List<String> watched = IntStream.iterate(
                            shape.channels() - 1, number -> number >= 0, number -> number - CHANNELS_PER_SUBSCRIBER)
                    .mapToObj(RoomPicker::name)
                    .toList();
            subscriptions = reader.subscribe(watched, TargetClient.From.NOW, payload -> deliveries.increment());
            load.go(0);
            new Watch(acks::ackedCount).await("creating the channels", shape.channels());
            openers.start();
            Measuring.letPass(settings.warmup());
        }

        @Override
        public Figures measure() throws IOException {
            long failedBefore = failed();
            UsageMeter meter = Measuring.meter(target);
            long before = acks.ackedCount();
            deliveries.reset();
            acks.latencies().openForAnswers();
            openers.pages().latencies().openForAnswers();
            int snapshots = runWithSnapshots();
            long messages = acks.ackedCount() - before;
            Usage usage = meter.read();
            Figures figures = RoomOpeners.figures(openers.pages().latencies().take())
                    .with(Figure.MSGS_PER_SEC, messages / usage.seconds())
                    .with(Figure.DELIVERIES_PER_SEC, deliveries.doubleValue() / usage.seconds())
                    .with(Figure.SNAPSHOTS, snapshots)
                    .with(Figure.FAILED, (double) (failed() - failedBefore));
            return Measuring.cost(
                    Measuring.publishLatency(figures, acks.latencies().take()),
                    usage,
                    messages,
                    messages * shape.payloadBytes());
        }

        /** Snapshots that take longer than their share of the run extend it. */
        private int runWithSnapshots() throws IOException {
            int snapshots = 0;
            for (int i = 0; i < SNAPSHOTS_PER_RUN; i++) {
                long endNanos = System.nanoTime() + settings.measure().toNanos() / SNAPSHOTS_PER_RUN;
                snapshots += target.snapshot();
                Measuring.letPass(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
            }
            return snapshots;
        }

        private long failed() {
            return acks.failedCount() + openers.pages().failedCount();
        }

        @Override
        public String note() {
            return Stream.of(reader.shortfall(), acks.note(), openers.pages().note())
                    .filter(note -> !note.isEmpty())
                    .collect(Collectors.joining("; "));
        }

        @Override
        public void close() {
            try (publisher;
                    reader;
                    load;
                    openers) {
                load.drain(DRAIN);
                Measuring.end(subscriptions);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
