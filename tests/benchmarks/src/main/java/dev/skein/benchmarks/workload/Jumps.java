package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.client.BlockingClient;
import dev.skein.client.FoldedQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.core.Checks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a page costs anywhere in a long room or a long thread. All reads are local, and none is of a cached page. */
final class Jumps implements OwnWorkload {

    private static final int PAGE = RoomOpeners.PAGE_MESSAGES;

    /** Of the long room. The last one of each round is a reply to its first message. */
    private static final int MESSAGES_PER_ROUND = 100;

    @Override
    public String name() {
        return "jumps";
    }

    @Override
    public String about() {
        return "a page anywhere in a million messages or 10,000 replies, against a cold newest page";
    }

    /** The channels are the short rooms. Each round adds a message to one of them. */
    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 1, 200));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        Reader reader = new Reader(target.connectSkein(), shape, settings.measure());
        try {
            reader.fill();
            Measuring.rehearse(settings, reader::measure);
            return reader;
        } catch (IOException | RuntimeException failed) {
            reader.close();
            throw failed;
        }
    }

    private static final class Reader implements Exercise {
        private final String namespace = "jumps-" + UUID.randomUUID();
        private final String longRoom = namespace + ":long";
        private final Random random = new Random(1);
        private final SkeinClient client;
        private final Shape shape;
        private final Duration length;
        private final int rounds;
        private final List<Receipt> replies = new ArrayList<>();

        Reader(SkeinClient client, Shape shape, Duration length) {
            this.client = client;
            this.shape = shape;
            this.length = length;
            this.rounds = shape.channels() * PAGE;
        }

        void fill() {
            BlockingClient.await(client.admin()
                    .createNamespace(NamespaceSpec.named(namespace)
                            .withShards(shape.shards())
                            .withChanges()));
            OutgoingMessage text =
                    OutgoingMessage.of(new byte[shape.payloadBytes()]).withUser("author");
            Queue<CompletableFuture<Receipt>> inFlight = new ArrayDeque<>();
            for (int round = 0; round < rounds; round++) {
                var _ = client.publish(shortRoom(round % shape.channels()), text);
                for (int i = 1; i < MESSAGES_PER_ROUND; i++) {
                    var _ = client.publish(longRoom, text);
                }
                inFlight.add(client.publish(longRoom, text.withThread(1)));
                if (inFlight.size() > PAGE) {
                    replies.add(BlockingClient.await(inFlight.remove()));
                }
            }
            inFlight.forEach(BlockingClient::await);
        }

        @Override
        public Figures measure() {
            return measure(length);
        }

        Figures measure(Duration time) {
            List<Supplier<FoldedQuery>> kinds = List.of(
                    () -> FoldedQuery.newest(shortRoom(random.nextInt(shape.channels())))
                            .withBefore(PAGE + 1),
                    () -> FoldedQuery.newest(longRoom).withAround(anyReply().serial()),
                    () -> FoldedQuery.newest(longRoom).withAt(anyReply().time()),
                    () -> FoldedQuery.newest(longRoom)
                            .withThread(1)
                            .withAround(anyReply().serial()));
            List<LatencyRecorder> recorders =
                    Stream.generate(LatencyRecorder::new).limit(kinds.size()).toList();
            recorders.forEach(LatencyRecorder::openForAnswers);
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
                for (int i = 0; i < kinds.size(); i++) {
                    read(kinds.get(i).get(), recorders.get(i));
                }
            }
            List<Latencies> times =
                    recorders.stream().map(LatencyRecorder::take).toList();
            double newest = times.getFirst().p50Ms();
            return RoomOpeners.figures(times.getFirst())
                    .with(Figure.AROUND_BY_NEWEST, times.get(1).p50Ms() / newest)
                    .with(Figure.AT_BY_NEWEST, times.get(2).p50Ms() / newest)
                    .with(Figure.THREAD_BY_NEWEST, times.get(3).p50Ms() / newest);
        }

        private void read(FoldedQuery query, LatencyRecorder recorder) {
            long start = System.nanoTime();
            int messages = client.blocking()
                    .foldedHistory(query.withLimit(PAGE).withUser("author").withLocalRead(0))
                    .messages()
                    .size();
            recorder.record(start, System.nanoTime());
            Checks.check(messages == PAGE, "messages of a page", messages, String.valueOf(PAGE));
        }

        /** One that has a whole page on each side. */
        private Receipt anyReply() {
            return replies.get(random.nextInt(PAGE, replies.size()));
        }

        private String shortRoom(int number) {
            return namespace + ":short." + number;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
