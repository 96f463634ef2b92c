package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.audience.AudiencePlan;
import dev.skein.benchmarks.audience.LoopingUser;
import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.RunningGateways;
import dev.skein.core.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** How many reactions one room takes. Each user adds and withdraws one, with a single request in flight. */
final class Reactions implements OwnWorkload {

    @Override
    public String name() {
        return "reactions";
    }

    @Override
    public String about() {
        return "reactions a second in one room, from --subscribers users at one gateway";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(new Shape(100, 1, 1, 1_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) {
        return new NotedExercise(note -> {
            try (GatewayPool pool = ((RunningGateways) target).newGatewayPool(Limits.SESSIONS_MAX);
                    RoomWriters writers = new RoomWriters(
                            target.connectSkein(), shape.shards(), 1, shape.payloadBytes(), Optional.empty())) {
                Tokens tokens = new Tokens(UUID.randomUUID().toString());
                pool.configure("access", tokens.access());
                pool.start(1);
                return measure(new AudiencePlan(pool.edges(), writers.rooms(), tokens), shape.subscribers(), settings);
            }
        });
    }

    private static Figures measure(AudiencePlan plan, int userCount, Settings settings) throws IOException {
        List<String> users =
                IntStream.range(0, userCount).mapToObj(i -> "fan" + i).toList();
        try (LoopingUser fans = new LoopingUser(plan, LoopingUser.Call.REACTION, users, 1)) {
            Measuring.letPass(settings.warmup());
            long before = fans.accepted();
            long start = System.nanoTime();
            Measuring.letPass(settings.measure());
            return Figures.none()
                    .with(Figure.MSGS_PER_SEC, (fans.accepted() - before) * 1e9 / (System.nanoTime() - start));
        }
    }
}
