package dev.skein.systemtests.faults.participants;

import dev.skein.client.Credential;
import dev.skein.local.check.ParticipationHolds;
import dev.skein.local.check.ParticipationHolds.FaultWindow;
import dev.skein.local.check.ParticipationHolds.LogEntry;
import dev.skein.local.check.ParticipationHolds.Observation;
import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.Verdict;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeRecord;
import dev.skein.systemtests.faults.environment.Pause;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Each node has one user with four {@link Device}s and two {@link FeedReader}s, who uses every room while {@link
 * Moderation} removes and adds them. It collects the evidence for {@link ParticipationHolds}. The caller injects the
 * faults.
 */
public final class RoomTraffic implements AutoCloseable {

    public static final String NAMESPACE = "private";
    static final int SHARDS = 2;
    static final List<String> ROOMS =
            Stream.of("a", "b", "c", "d").map(name -> NAMESPACE + ":" + name).toList();

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 250;

    private final Recorder recorder = new Recorder();
    private final List<String> users = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();
    private final List<FaultWindow> faults = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final Moderation moderation;
    private final Random random;

    public RoomTraffic(Access access, long seed) throws IOException {
        random = new Random(seed);
        HttpClient direct = access.directHttp();
        for (NodeRecord node : access.cluster().state().nodes()) {
            String user = "user-" + node.id();
            String token = access.token(user);
            HttpClient http = access.http(node);
            users.add(user);
            for (boolean summarised : List.of(false, true)) {
                readers.add(new GrpcDevice(user, access.connect(node, Credential.token(token)), summarised, recorder));
                readers.add(new WebSocketDevice(
                        user,
                        pushes -> new GatewayConnection(http, access.webSocket(node), token, pushes),
                        summarised,
                        recorder));
            }
            for (String path : List.of(FeedReader.EVENTS, FeedReader.POLL)) {
                readers.add(new FeedReader(user, direct, access.feed(node, path), token, recorder));
            }
        }
        moderation = new Moderation(access, users, recorder, random);
    }

    /** The namespace that the cluster needs. */
    public static NamespacePlan namespace(String homeRegion, Duration retention) {
        var rooms = Map.of("participants", true, "ephemeralInMemory", true);
        var age = Map.of("age", retention.toSeconds() + "s");
        return new NamespacePlan(
                NAMESPACE,
                SHARDS,
                "REGION",
                homeRegion,
                Map.of("changes", true, "rooms", rooms, "retention", age, "dedupWindow", "2m"));
    }

    /** Starts the users, then the removals. In each period, every reader makes one call, and at most one user moves. */
    public void start(Duration period) throws IOException, InterruptedException {
        admitAll();
        for (Reader reader : readers) {
            Cycle<Runnable> calls = new Cycle<>(calls(reader), random);
            every(period, () -> calls.next().run());
        }
        await("every user is served before the faults", () -> ParticipationHolds.servesEverybody(evidence()));
        every(period, moderation::turn);
    }

    /** Waits until every user has been removed twice since this time. */
    void awaitRemovals(long sinceNanos) throws IOException, InterruptedException {
        await("every user is removed", () -> {
            List<String> removed = moderation.removedSince(sinceNanos);
            return users.stream().allMatch(user -> Collections.frequency(removed, user) >= 2);
        });
    }

    /** Notes a fault that ends now. */
    public void survived(String fault, long sinceNanos) {
        faults.add(new FaultWindow(fault, moderation.removedSince(sinceNanos).size(), System.nanoTime()));
    }

    /** Adds everybody again, waits at most so long until they are served, and judges the run. */
    public List<Verdict> finish(Duration patience) throws IOException, InterruptedException {
        stop(tasks.remove(tasks.size() - 1));
        long deadline = System.nanoTime() + patience.toNanos();
        do {
            // A removal that was sent earlier may still arrive.
            admitAll();
        } while (!ParticipationHolds.servesEverybody(evidence()) && Pause.upTo(POLL_MILLIS * 4, deadline));
        for (Future<?> task : tasks) {
            stop(task);
        }
        readers.forEach(Reader::close);
        List<Observation> observations = List.copyOf(recorder.observations);
        await(
                "the logs are complete",
                () -> moderation.logs().entrySet().stream()
                        .allMatch(log -> isComplete(log.getValue().entries(), recorder.lastSerial(log.getKey()))));
        return ParticipationHolds.check(evidence(observations));
    }

    List<FaultWindow> faults() {
        return List.copyOf(faults);
    }

    private static boolean isComplete(List<LogEntry> log, long lastSerial) {
        return log.size() >= lastSerial && log.getLast().serial() == log.size();
    }

    private ParticipationHolds.Evidence evidence() {
        return evidence(List.copyOf(recorder.observations));
    }

    private ParticipationHolds.Evidence evidence(List<Observation> observations) {
        List<Origin> origins = readers.stream().map(Reader::origin).toList();
        return new ParticipationHolds.Evidence(
                moderation.logs(), origins, observations, List.copyOf(recorder.refusals), faults());
    }

    private static List<Runnable> calls(Reader reader) {
        if (!(reader instanceof Device device)) {
            return ROOMS.stream()
                    .<Runnable>map(room -> () -> reader.follow(room))
                    .toList();
        }
        return ROOMS.stream()
                .flatMap(room -> Stream.<Runnable>of(
                        () -> device.follow(room),
                        () -> device.write(room),
                        () -> device.type(room),
                        () -> device.react(room),
                        () -> device.converse(room),
                        () -> device.read(room, true),
                        () -> device.read(room, false)))
                .toList();
    }

    private void admitAll() throws IOException, InterruptedException {
        await(
                "every user is added",
                () -> CompletableFuture.supplyAsync(moderation::admitAll, timer)
                        .thenCompose(changes -> changes)
                        .handle((done, failure) -> failure == null)
                        .join());
    }

    private void every(Duration period, Runnable task) {
        long millis = period.toMillis();
        tasks.add(timer.scheduleWithFixedDelay(
                task, tasks.size() * millis / readers.size(), millis, TimeUnit.MILLISECONDS));
    }

    private static void stop(Future<?> task) throws IOException, InterruptedException {
        try {
            if (!task.cancel(false)) {
                task.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException("a client has stopped: " + failed.getCause(), failed);
        }
    }

    static void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException("not within " + TIMEOUT.toSeconds() + " s: " + what);
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        readers.forEach(Reader::close);
        moderation.close();
    }
}
