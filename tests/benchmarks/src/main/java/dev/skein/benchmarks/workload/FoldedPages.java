package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.workload.Workload.Exercise;
import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.core.Checks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** What a page of folded history costs. All reads are local, so that no round trip to a leader hides a difference. */
final class FoldedPages implements OwnWorkload {
    private static final int MESSAGES = RoomOpeners.PAGE_MESSAGES;
    private static final int POPULAR_REACTIONS = 100_000;
    private static final int STREAMED_APPENDS = 200;
    private static final int IN_FLIGHT_MAX = 1_000;

    /** Kinds of room. In a round, each message gets an edit and two reactions. */
    private enum Kind {
        PLAIN(0),
        FOLDED(1),
        TENFOLD(10),
        POPULAR(1),
        STREAMING(1);

        final int rounds;

        Kind(int rounds) {
            this.rounds = rounds;
        }
    }

    @Override
    public String name() {
        return "folded";
    }

    @Override
    public String about() {
        return "a page with its edits and reactions applied, against a plain page";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(100, 4, 100));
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
        private final String namespace = "folded-" + UUID.randomUUID();
        private final Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        private final SkeinClient client;
        private final Shape shape;
        private final Duration length;

        Reader(SkeinClient client, Shape shape, Duration length) {
            this.client = client;
            this.shape = shape;
            this.length = length;
        }

        /** Changes lie between the messages, and a room's messages in different entries. */
        void fill() {
            BlockingClient.await(client.admin()
                    .createNamespace(NamespaceSpec.named(namespace)
                            .withShards(shape.shards())
                            .withChanges()));
            OutgoingMessage text =
                    OutgoingMessage.of(new byte[shape.payloadBytes()]).withUser("author");
            for (int message = 0; message < MESSAGES; message++) {
                for (Kind kind : Kind.values()) {
                    long serial = 1 + message * (1 + 3L * kind.rounds);
                    toAll(kind, text);
                    for (int round = 0; round < kind.rounds; round++) {
                        toAll(kind, text.withChange(Change.edit(serial)));
                        toAll(kind, reaction(serial, "+1", round));
                        toAll(kind, reaction(serial, "ok", round));
                    }
                }
            }
            for (int user = 1; user <= POPULAR_REACTIONS; user++) {
                toAll(Kind.POPULAR, reaction(1, "+1", user));
            }
            for (int i = 0; i < STREAMED_APPENDS; i++) {
                toAll(
                        Kind.STREAMING,
                        OutgoingMessage.of("word ").withUser("author").withChange(Change.append(1)));
            }
            inFlight.forEach(BlockingClient::await);
        }

        @Override
        public Figures measure() {
            return measure(length);
        }

        Figures measure(Duration time) {
            List<LatencyRecorder> recorders = Stream.generate(LatencyRecorder::new)
                    .limit(Kind.values().length)
                    .toList();
            recorders.forEach(LatencyRecorder::openForAnswers);
            int turn = 0;
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; turn++) {
                Iterator<LatencyRecorder> next = recorders.iterator();
                for (Kind kind : Kind.values()) {
                    long start = System.nanoTime();
                    int messages = read(kind, room(kind, turn % rooms(kind)));
                    next.next().record(start, System.nanoTime());
                    Checks.check(messages == MESSAGES, "messages of a page", messages, String.valueOf(MESSAGES));
                }
            }
            List<Latencies> times =
                    recorders.stream().map(LatencyRecorder::take).toList();
            double folded = times.get(1).p50Ms();
            return RoomOpeners.figures(times.get(1))
                    .with(Figure.FOLDED_BY_PLAIN, folded / times.get(0).p50Ms())
                    .with(Figure.TENFOLD_BY_FOLDED, times.get(2).p50Ms() / folded)
                    .with(Figure.POPULAR_BY_FOLDED, times.get(3).p50Ms() / folded)
                    .with(Figure.STREAMING_BY_FOLDED, times.get(4).p50Ms() / folded);
        }

        private int read(Kind kind, String room) {
            return kind == Kind.PLAIN
                    ? client.blocking()
                            .history(HistoryQuery.newestFirst(room)
                                    .withLimit(MESSAGES)
                                    .withStaleAllowed())
                            .messages()
                            .size()
                    : client.blocking()
                            .foldedHistory(FoldedQuery.newest(room)
                                    .withLimit(MESSAGES)
                                    .withUser("author")
                                    .withLocalRead(0))
                            .messages()
                            .size();
        }

        private void toAll(Kind kind, OutgoingMessage message) {
            for (int number = 0; number < rooms(kind); number++) {
                inFlight.add(client.publish(room(kind, number), message));
                if (inFlight.size() >= IN_FLIGHT_MAX) {
                    BlockingClient.await(inFlight.remove());
                }
            }
        }

        private int rooms(Kind kind) {
            return kind == Kind.POPULAR ? 1 : shape.channels();
        }

        private String room(Kind kind, int number) {
            return namespace + ":" + kind + "." + number;
        }

        private static OutgoingMessage reaction(long serial, String reaction, int user) {
            return OutgoingMessage.ofChange(Change.react(serial, reaction)).withUser("user" + user);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
