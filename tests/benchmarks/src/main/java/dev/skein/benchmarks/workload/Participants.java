package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.measure.Memory;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.RunningGateways;
import dev.skein.client.BlockingClient;
import dev.skein.client.Credential;
import dev.skein.client.FoldedQuery;
import dev.skein.client.Mentions;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * What participants cost: a user's publish in a large room against one in a small room, the heap that a participant
 * takes, and the first page of a long list against a page of history. The shape's channels are the user's rooms, and
 * its subscribers the participants of the large room.
 */
final class Participants implements OwnWorkload {

    private static final String USER = "ann";
    private static final int SMALL_ROOM = 10;
    private static final int IN_FLIGHT_MAX = 64;
    private static final int FILL_IN_FLIGHT_MAX = 1_000;
    private static final int MESSAGES_PER_TURN = 2_000;
    private static final int MESSAGES_PER_ROOM = 5;

    @Override
    public String name() {
        return "participants";
    }

    @Override
    public String about() {
        return "a publish with 100,000 participants against 10, and a list of 1,000 rooms against a page of history";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(new Shape(100, Limits.SHARDS_DEFAULT, 1_000, 100_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) {
        return new NotedExercise(note -> {
            try (GatewayPool pool = ((RunningGateways) target).newGatewayPool(Limits.SESSIONS_MAX);
                    SkeinClient service = target.connectSkein()) {
                Tokens tokens = new Tokens(UUID.randomUUID().toString());
                pool.configure("access", tokens.access());
                pool.start(1);
                try (SkeinClient user = SkeinClient.builder()
                        .endpoints(pool.clientAddress())
                        .followRoutes(false)
                        .credential(Credential.token(tokens.of(USER)))
                        .build()) {
                    return new Run(target, service, user, shape).measure(settings);
                }
            }
        });
    }

    private static final class Run {

        private final String namespace = "rooms-" + UUID.randomUUID();
        private final Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        private final RunningTarget target;
        private final SkeinClient service;
        private final SkeinClient user;
        private final Shape shape;
        private final OutgoingMessage text;

        Run(RunningTarget target, SkeinClient service, SkeinClient user, Shape shape) {
            this.target = target;
            this.service = service;
            this.user = user;
            this.shape = shape;
            this.text = OutgoingMessage.of(new byte[shape.payloadBytes()]);
        }

        Figures measure(Settings settings) throws IOException {
            BlockingClient.await(service.admin()
                    .createNamespace(NamespaceSpec.named(namespace)
                            .withShards(shape.shards())
                            .withParticipants()));
            createRooms();
            add("small", 1, SMALL_ROOM);
            // The first half fills the caches, which are bounded, so that the second shows what grows.
            int half = shape.subscribers() / 2;
            add("large", 1, half);
            double heapBefore = heapBytes();
            add("large", half, shape.subscribers());
            double heapPerParticipant = (heapBytes() - heapBefore) / half;
            OutgoingMessage toEverybody = text.withMentions(Mentions.EVERYBODY);
            publishRatio(text, settings.warmup().dividedBy(2));
            double publishes = publishRatio(text, settings.measure());
            double mentions = publishRatio(toEverybody, settings.measure());
            lists(settings.warmup().dividedBy(2));
            return lists(settings.measure())
                    .with(Figure.LARGE_BY_SMALL_ROOM, publishes)
                    .with(Figure.MENTION_LARGE_BY_SMALL_ROOM, mentions)
                    .with(Figure.HEAP_PER_PARTICIPANT, heapPerParticipant);
        }

        private void createRooms() {
            for (int number = 0; number < shape.channels(); number++) {
                String room = room(number == 0 ? "small" : number == 1 ? "large" : "room" + number);
                await(
                        service.rooms()
                                .forUser(USER)
                                .change(room, RoomChange.create().withDescription("{\"name\":\"" + room + "\"}")),
                        FILL_IN_FLIGHT_MAX);
                for (int i = 0; i < MESSAGES_PER_ROOM; i++) {
                    await(service.publish(room, text.withUser("bob")), FILL_IN_FLIGHT_MAX);
                }
            }
        }

        private void add(String room, int from, int to) {
            for (int number = from; number < to; number++) {
                await(service.rooms().change(room(room), RoomChange.add("user" + number)), FILL_IN_FLIGHT_MAX);
            }
            drain();
        }

        /** The storage nodes' CPU time for the large room by that for the small one. The rooms take turns. */
        private double publishRatio(OutgoingMessage message, Duration time) {
            double small = 0;
            double large = 0;
            long end = System.nanoTime() + time.toNanos();
            do {
                small += cpuSeconds("small", message);
                large += cpuSeconds("large", message) + cpuSeconds("large", message);
                small += cpuSeconds("small", message);
            } while (System.nanoTime() - end < 0);
            return large / small;
        }

        private double cpuSeconds(String room, OutgoingMessage message) {
            UsageMeter meter = Measuring.meter(target);
            for (int i = 0; i < MESSAGES_PER_TURN; i++) {
                await(user.publish(room(room), message), IN_FLIGHT_MAX);
            }
            drain();
            return meter.read().serverCpuSeconds();
        }

        /** Both are read at a storage node from its own replicas. */
        private Figures lists(Duration time) {
            RoomQuery first = RoomQuery.of(namespace);
            FoldedQuery newest = FoldedQuery.newest(room("small"))
                    .withLimit(RoomOpeners.PAGE_MESSAGES)
                    .withUser(USER)
                    .withLocalRead(0);
            LatencyRecorder lists = new LatencyRecorder();
            LatencyRecorder pages = new LatencyRecorder();
            lists.openForAnswers();
            pages.openForAnswers();
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
                time(
                        lists,
                        Math.min(first.limit(), shape.channels()),
                        () -> BlockingClient.await(service.rooms().forUser(USER).list(first))
                                .rooms()
                                .size());
                time(
                        pages,
                        newest.limit(),
                        () -> service.blocking()
                                .foldedHistory(newest)
                                .messages()
                                .size());
            }
            Latencies listed = lists.take();
            return RoomOpeners.figures(listed)
                    .with(Figure.LIST_BY_PAGE, listed.p50Ms() / pages.take().p50Ms());
        }

        private static void time(LatencyRecorder recorder, int expected, IntSupplier read) {
            long start = System.nanoTime();
            int size = read.getAsInt();
            recorder.record(start, System.nanoTime());
            Checks.check(size == expected, "size of a page", size, String.valueOf(expected));
        }

        private double heapBytes() throws IOException {
            return Memory.of(target.servers().stream().map(ServerProcess::pid).toList())
                    .heapBytes()
                    .orElse(Double.NaN);
        }

        private void await(CompletableFuture<?> call, int inFlightMax) {
            inFlight.add(call);
            if (inFlight.size() >= inFlightMax) {
                BlockingClient.await(inFlight.remove());
            }
        }

        private void drain() {
            inFlight.forEach(BlockingClient::await);
            inFlight.clear();
        }

        private String room(String name) {
            return namespace + ":" + name;
        }
    }
}
