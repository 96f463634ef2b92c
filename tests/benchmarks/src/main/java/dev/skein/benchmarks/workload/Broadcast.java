package dev.skein.benchmarks.workload;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.peers.BroadcastPeers;
import dev.skein.benchmarks.peers.Broadcaster;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.StampSocket;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.RunningGateways;
import dev.skein.benchmarks.workload.BroadcastRun.Result;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.core.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;

/** The transport part of an audience: anonymous WebSockets on one channel, at a fresh gateway and at its peers. */
final class Broadcast implements OwnWorkload {

    @Override
    public String name() {
        return "broadcast";
    }

    @Override
    public String about() {
        return "joins and deliveries of WebSockets on one channel, beside NATS and Nchan if they are installed";
    }

    @Override
    public List<Shape> shapes() {
        Shape shape = new Shape(100, 1, 1, 5_000);
        return List.of(shape.withRate(5), shape.withRate(50));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) {
        return new NotedExercise(note -> {
            Result own;
            try (Broadcaster skein = skein(target)) {
                own = run(skein, shape, settings);
            }
            return compare(own, peers(shape, settings), note);
        });
    }

    private static Broadcaster skein(RunningTarget target) throws IOException {
        GatewayPool pool = ((RunningGateways) target).newGatewayPool(Limits.SESSIONS_MAX);
        pool.start(1);
        SkeinClient client = target.connectSkein();
        String channel =
                GatewayPool.written(List.of(UUID.randomUUID().toString())).get(0);
        String hello = "{\"id\":1,\"connect\":{}}\n{\"id\":2,\"subscribe\":{\"channel\":\"" + channel + "\"}}";
        return new Broadcaster(
                "Skein",
                pool.processes(),
                pool.nextEdge(),
                EdgeDialer.GATEWAY_PATH,
                new StampSocket.Dialect(hello, "\"subscribe\"", "{}", "{}"),
                message -> {
                    var _ = client.publish(channel, OutgoingMessage.of(message));
                },
                () -> {
                    client.close();
                    pool.close();
                });
    }

    private static Map<String, Result> peers(Shape shape, Settings settings) throws IOException {
        Map<String, Result> results = new LinkedHashMap<>();
        Path directory = Files.createTempDirectory("skein-broadcast-");
        try {
            add(BroadcastPeers.nats(directory), shape, settings, results);
            add(BroadcastPeers.nchan(directory, shape.subscribers()), shape, settings, results);
        } finally {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        return results;
    }

    private static void add(Optional<Broadcaster> peer, Shape shape, Settings settings, Map<String, Result> results)
            throws IOException {
        if (peer.isPresent()) {
            try (Broadcaster running = peer.get()) {
                results.put(running.name(), run(running, shape, settings));
            }
        }
    }

    private static Result run(Broadcaster server, Shape shape, Settings settings) throws IOException {
        try (BroadcastRun run = new BroadcastRun(server, shape)) {
            return run.measure(settings);
        }
    }

    private static Figures compare(Result own, Map<String, Result> peers, Consumer<String> note) {
        StringJoiner text = new StringJoiner("; ").setEmptyValue("neither nats-server nor Nchan is installed");
        peers.forEach((name, peer) -> text.add("%s: join %.0f us, p50 %.1f ms, p99 %.1f ms"
                .formatted(name, peer.warmJoinMicros(), peer.p50Ms(), peer.p99Ms())));
        note.accept(text.toString());

        Result nchan = peers.get(BroadcastPeers.NCHAN);
        double bestP99 =
                peers.values().stream().mapToDouble(Result::p99Ms).min().orElse(Double.NaN);
        return Figures.none()
                .with(Figure.JOIN_CPU, own.coldJoinMicros())
                .with(Figure.WARM_JOIN_CPU, own.warmJoinMicros())
                .with(Figure.DELIVERY_P50_MS, own.p50Ms())
                .with(Figure.DELIVERY_P99_MS, own.p99Ms())
                .with(Figure.JOIN_TO_NCHAN, nchan == null ? Double.NaN : own.warmJoinMicros() / nchan.warmJoinMicros())
                .with(Figure.DELIVERY_TO_PEER, own.p99Ms() / bestP99);
    }
}
