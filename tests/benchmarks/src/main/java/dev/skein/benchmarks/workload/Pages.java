package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.measure.ProcessGauge;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.workload.Workload.Exercise;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** What opening a room costs on a quiet cluster whose history was written at saturation. */
final class Pages implements OwnWorkload {

    private static final Duration DRAIN = Duration.ofSeconds(60);
    private static final Duration SETTLING_MAX = Duration.ofMinutes(10);
    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final long QUIET_BYTES_MAX = 1 << 20;

    @Override
    public String name() {
        return "pages";
    }

    @Override
    public String about() {
        return "the newest page of a random channel: bytes read, and its time against a publish";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 12, 100_000), Shape.of(100, 12, 1_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        int inFlight = settings.inFlightMax(shape.payloadBytes());
        RoomClient client = target.connectRooms(inFlight);
        try {
            Acks acks = new Acks();
            try (PublishLoad load =
                    PublishLoad.withIds(client, RoomPicker.forPublisher(shape), shape.payloadBytes(), inFlight, acks)) {
                load.go(0);
                new Watch(acks::ackedCount).await("publishing", settings.catchupMessages());
                load.drain(DRAIN);
            }
            Reader reader =
                    new Reader(target, client, RoomPicker.forReader(shape), shape.payloadBytes(), settings.measure());
            Measuring.rehearse(settings, reader::measure);
            return reader;
        } catch (IOException | RuntimeException failed) {
            client.close();
            throw failed;
        }
    }

    /** Publishes and reads in turn, so that both meet the same conditions. */
    private record Reader(RunningTarget target, RoomClient client, RoomPicker rooms, int payloadBytes, Duration length)
            implements Exercise {

        @Override
        public Figures measure() throws IOException {
            Waiting.until("background reads end", SETTLING_MAX, this::isQuiet);
            return measure(length);
        }

        /** The count of bytes is per process, and so includes compaction and the expiry of message ids. */
        private boolean isQuiet() throws IOException {
            long before = readBytes();
            Measuring.letPass(QUIET);
            return readBytes() - before < QUIET_BYTES_MAX;
        }

        Figures measure(Duration time) throws IOException {
            LatencyRecorder publishes = new LatencyRecorder();
            LatencyRecorder pages = new LatencyRecorder();
            publishes.openForAnswers();
            pages.openForAnswers();
            long readBefore = readBytes();
            long payloads = 0;
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
                long start = System.nanoTime();
                publish();
                long published = System.nanoTime();
                payloads += client.readNewest(rooms.get(), RoomOpeners.PAGE_MESSAGES)
                        .orElseThrow();
                pages.record(published, System.nanoTime());
                publishes.record(start, published);
            }
            Latencies page = pages.take();
            Latencies publish = publishes.take();
            return Measuring.publishLatency(RoomOpeners.figures(page), publish)
                    .with(Figure.PAGE_BY_PUBLISH, page.p50Ms() / publish.p50Ms())
                    .with(Figure.BYTES_READ, (double) (readBytes() - readBefore) / payloads);
        }

        private void publish() {
            Response response = new Response();
            client.publish("probe", UUID.randomUUID().toString(), new byte[payloadBytes], 0, response);
            response.join();
        }

        private long readBytes() {
            return target.servers().stream()
                    .mapToLong(server -> new ProcessGauge(server.pid()).readBytes())
                    .sum();
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class Response extends CompletableFuture<Long> implements TargetClient.AckListener {
        @Override
        public void acked(long token) {
            complete(token);
        }

        @Override
        public void failed(long token, Throwable cause) {
            completeExceptionally(cause);
        }
    }
}
