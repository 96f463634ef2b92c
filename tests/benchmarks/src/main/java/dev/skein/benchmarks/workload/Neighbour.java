package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.audience.AudiencePlan;
import dev.skein.benchmarks.audience.LoopingUser;
import dev.skein.benchmarks.audience.PoliteUsers;
import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.RunningGateways;
import dev.skein.client.admin.Preset;
import dev.skein.core.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;

/** What one user in a loop does to the others, who share a gateway and a shard with that user. */
final class Neighbour implements OwnWorkload {

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** For the looping user's connections to open. */
    private static final Duration RAMP = Duration.ofSeconds(1);

    private static final int SPAMMED_MESSAGES = 1_000;

    private record Delays(double publishMs, double pageMs) {}

    @Override
    public String name() {
        return "neighbour";
    }

    @Override
    public String about() {
        return "one user loops over each call in turn, beside others who publish and read; with a rate, --preset chat";
    }

    @Override
    public List<Shape> shapes() {
        Shape shape = Shape.of(100, 1, 100);
        return List.of(
                shape, shape.withRate(Preset.CHAT.rooms().userWritesPerSecond().orElseThrow()));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) {
        Optional<Preset> preset = shape.ratePerSecond() == 0 ? Optional.empty() : Optional.of(Preset.CHAT);
        return new NotedExercise(note -> {
            try (GatewayPool pool = ((RunningGateways) target).newGatewayPool(Limits.SESSIONS_MAX);
                    RoomWriters writers = new RoomWriters(
                            target.connectSkein(), shape.shards(), shape.channels(), shape.payloadBytes(), preset)) {
                for (int i = 0; i < SPAMMED_MESSAGES; i++) {
                    writers.send(writers.rooms().get(0));
                }
                Tokens tokens = new Tokens(UUID.randomUUID().toString());
                pool.configure("access", tokens.access());
                pool.start(1);
                return measure(new AudiencePlan(pool.edges(), writers.rooms(), tokens), settings, note);
            }
        });
    }

    @SuppressWarnings("try") // the looping user runs while it is open
    private static Figures measure(AudiencePlan plan, Settings settings, Consumer<String> note) throws IOException {
        try (PoliteUsers others = new PoliteUsers(plan)) {
            for (LoopingUser.Call call : LoopingUser.Call.values()) {
                try (LoopingUser looper = new LoopingUser(plan, call)) {
                    delays(others, settings.warmup().dividedBy(LoopingUser.Call.values().length));
                }
            }
            Measuring.letPass(RAMP);
            Delays alone = delays(others, settings.measure());
            StringJoiner text = new StringJoiner(", ", "p99 of publish/page in ms: ", "").add(describe("alone", alone));
            Delays worst = alone;
            for (LoopingUser.Call call : LoopingUser.Call.values()) {
                try (LoopingUser looper = new LoopingUser(plan, call)) {
                    Measuring.letPass(RAMP);
                    Delays beside = delays(others, settings.measure());
                    text.add(describe(call.name().toLowerCase(Locale.ROOT), beside));
                    worst = new Delays(
                            Math.max(worst.publishMs, beside.publishMs), Math.max(worst.pageMs, beside.pageMs));
                }
            }
            note.accept(text.toString());
            return Figures.none()
                    .with(Figure.P99_MS, alone.publishMs)
                    .with(Figure.PUBLISH_SLOWDOWN, worst.publishMs / alone.publishMs)
                    .with(Figure.PAGE_SLOWDOWN, worst.pageMs / alone.pageMs);
        }
    }

    private static Delays delays(PoliteUsers others, Duration period) throws IOException {
        others.publishes.open(System.nanoTime());
        others.pages.open(System.nanoTime());
        others.send(true);
        Measuring.letPass(period);
        others.send(false);
        Waiting.until("responses to the other users", WAIT_MAX, others::isAnswered);
        return new Delays(others.publishes.take().p99Ms(), others.pages.take().p99Ms());
    }

    private static String describe(String name, Delays delays) {
        return "%s %.0f/%.0f".formatted(name, delays.publishMs, delays.pageMs);
    }
}
