package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.workload.Workload.Exercise;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Publishes at a fixed rate, first beside a stored history and then while all of it expires. */
final class MassExpiry implements OwnWorkload {

    private static final Duration DRAIN = Duration.ofSeconds(60);
    private static final Duration EXPIRY_MAX = Duration.ofMinutes(20);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Channels that get the history's last messages: enough to reach every shard. */
    private static final int MARKERS_PER_SHARD = 8;

    @Override
    public String name() {
        return "expiry";
    }

    @Override
    public String about() {
        return "publish latency while --messages expire at once, against that before";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 12, 1_000).withRate(500));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        return new Backlog(target, target.connectRooms(settings.inFlightMax(shape.payloadBytes())), shape, settings);
    }

    private record Backlog(RunningTarget target, RoomClient client, Shape shape, Settings settings)
            implements Exercise {

        @Override
        public Figures measure() throws IOException {
            List<String> channels = Measuring.channels(shape.channels());
            List<String> markers = IntStream.range(0, MARKERS_PER_SHARD * shape.shards())
                    .mapToObj(number -> "last" + number)
                    .toList();
            target.retainFor(Duration.ZERO);
            store(channels, settings.catchupMessages());
            store(markers, markers.size());

            Acks acks = new Acks();
            try (PublishLoad load = load(channels, acks)) {
                load.go(shape.ratePerSecond());
                Measuring.letPass(settings.warmup());
                acks.latencies().openForAnswers();
                Measuring.letPass(settings.measure());
                Latencies before = acks.latencies().take();

                target.retainFor(Duration.ofSeconds(1));
                acks.latencies().openForAnswers();
                double seconds = awaitExpiry(markers);
                Latencies during = acks.latencies().take();
                load.drain(DRAIN);
                return Measuring.publishLatency(Figures.none(), during)
                        .with(Figure.P99_BY_QUIET, during.p99Ms() / before.p99Ms())
                        .with(Figure.EXPIRY_SECONDS, seconds)
                        .with(Figure.FAILED, (double) acks.failedCount());
            }
        }

        private void store(List<String> channels, long messages) throws IOException {
            Acks acks = new Acks();
            try (PublishLoad load = load(channels, acks)) {
                load.go(0);
                new Watch(acks::ackedCount).await("publishing", messages);
                load.drain(DRAIN);
            }
        }

        private PublishLoad load(List<String> channels, Acks acks) {
            return new PublishLoad(
                    client, channels, shape.payloadBytes(), settings.inFlightMax(shape.payloadBytes()), acks);
        }

        private double awaitExpiry(List<String> markers) throws IOException {
            long start = System.nanoTime();
            for (String marker : markers) {
                while (client.readNewest(marker, 1).orElseThrow() > 0) {
                    if (System.nanoTime() - start > EXPIRY_MAX.toNanos()) {
                        throw new IOException("messages remain after " + EXPIRY_MAX.toMinutes() + " minutes");
                    }
                    Measuring.letPass(POLL);
                }
            }
            return (System.nanoTime() - start) / 1e9;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
