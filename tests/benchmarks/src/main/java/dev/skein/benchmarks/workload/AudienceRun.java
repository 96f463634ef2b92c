package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.audience.Audience;
import dev.skein.benchmarks.audience.AudiencePlan;
import dev.skein.benchmarks.audience.AudienceReport;
import dev.skein.benchmarks.audience.AudienceReport.RoomState;
import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.measure.Memory;
import dev.skein.benchmarks.measure.ProcessGauge;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.RunningGateways;
import dev.skein.client.admin.Preset;
import dev.skein.core.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One audience from its arrival on fresh gateways to the loss of one of them. Used by one thread. */
final class AudienceRun implements AutoCloseable {
    private static final Duration PROGRESS = Duration.ofSeconds(10);
    private static final String READS = "skein_deliver_replica_reads_total";

    private static final double MICROS = 1e6;

    private final RunningTarget target;
    private final Shape shape;
    private final Duration period;
    private final GatewayPool pool;
    private final Tokens tokens = new Tokens(UUID.randomUUID().toString());
    private String note = "";
    private long shownNanos = System.nanoTime();

    AudienceRun(RunningTarget target, Shape shape, Settings settings) {
        this.target = target;
        this.shape = shape;
        period = settings.measure();
        pool = ((RunningGateways) target).newGatewayPool(Limits.SESSIONS_MAX);
    }

    Figures measure() throws IOException {
        Optional<Preset> preset = Optional.of(shape.channels() == 1 ? Preset.LIVE : Preset.CHAT);
        try (RoomWriters writers = new RoomWriters(
                target.connectSkein(), shape.shards(), shape.channels(), shape.payloadBytes(), preset)) {
            startGateways();
            try (Audience audience = new Audience(new AudiencePlan(pool.edges(), writers.rooms(), tokens), viewers())) {
                return arrive(audience).withAll(act(audience, writers)).withAll(loseGateway(audience, writers));
            }
        }
    }

    String note() {
        return note;
    }

    /** The others have space for the viewers of the one that is killed. */
    private void startGateways() throws IOException {
        int count = 2 + (viewers() - 1) / Audience.SOCKETS_OF_PROCESS_MAX;
        pool.configure("access", tokens.access());
        pool.start(count);
    }

    private Figures arrive(Audience audience) throws IOException {
        Memory empty = Memory.of(gatewayPids());
        double reads = pool.total(READS);
        double cpu = cpuSeconds();
        long start = System.nanoTime();
        audience.arrive();
        await("connects", audience::report, this::isSettled);
        audience.watch();
        await("opens", audience::report, this::isSettled);
        Figures figures = Figures.none()
                .with(Figure.JOIN_SECONDS, secondsSince(start))
                .with(Figure.JOIN_CPU, (cpuSeconds() - cpu) * MICROS / viewers())
                .with(Figure.JOIN_READS, pool.total(READS) - reads);
        double heap = Memory.of(gatewayPids()).heapBytes().orElse(Double.NaN)
                - empty.heapBytes().orElse(Double.NaN);
        return figures.with(Figure.HEAP_PER_CONNECTION, heap * pool.size() / viewers());
    }

    private Figures act(Audience audience, RoomWriters writers) throws IOException {
        double cpu = cpuSeconds();
        double acting = Math.min(1, shape.ratePerSecond() * period.toMillis() / 1e3 / viewers());
        long bytes = audience.act(period, acting).bytes();
        writers.write(
                period,
                Collections.max(audience.viewersByRoom().values()),
                () -> showProgress("acting", audience::report));
        await("reactions and markers", audience::report, this::isSettled);
        AudienceReport report = audience.stopTiming();
        return Figures.none()
                .with(Figure.BYTES_PER_VIEWER, (double) (report.bytes() - bytes) / viewers())
                .with(Figure.CPU_PER_VIEWER, (cpuSeconds() - cpu) * MICROS / viewers())
                .with(Figure.DELIVERY_P50_MS, report.delayP50Ms())
                .with(Figure.DELIVERY_P99_MS, report.delayP99Ms())
                .with(Figure.STORED_PER_VIEWER, (double) writers.stored() / viewers());
    }

    /** Fails unless every viewer ends with the transcript and the totals of the folded history. */
    private Figures loseGateway(Audience audience, RoomWriters writers) throws IOException {
        long start = System.nanoTime();
        audience.forget(pool.killOne());
        writers.revise();
        Map<String, Set<RoomState>> expected = new HashMap<>();
        audience.viewersByRoom()
                .forEach((room, viewers) -> expected.put(room, Set.of(new RoomState(writers.digest(room), viewers))));
        await("reconnects", audience::report, this::isSettled);
        AudienceReport report =
                await("agreement", audience::compare, now -> now.states().equals(expected));
        note = "%d gateways; %,d disconnects, %,d jumps to the newest page"
                .formatted(pool.size() + 1, report.disconnects(), report.jumps());
        return Figures.none().with(Figure.AGREED_SECONDS, secondsSince(start)).with(Figure.DUPLICATES, (double)
                report.repeats());
    }

    private interface Question {
        AudienceReport ask() throws IOException;
    }

    private AudienceReport await(String what, Question question, Predicate<AudienceReport> done) throws IOException {
        long start = System.nanoTime();
        double secondsMax = 120 + viewers() / 100.0;
        for (; ; Measuring.letPass(Duration.ofMillis(50 + viewers() / 50))) {
            AudienceReport report = question.ask();
            if (done.test(report)) {
                return report;
            } else if (secondsSince(start) > secondsMax) {
                throw new IOException(describe(what, report));
            }
            showProgress(what, () -> report);
        }
    }

    private void showProgress(String what, Question question) throws IOException {
        if (secondsSince(shownNanos) >= PROGRESS.toSeconds()) {
            shownNanos = System.nanoTime();
            System.err.println("           " + describe(what, question.ask()));
        }
    }

    private String describe(String what, AudienceReport report) {
        return "%s: %,d of %,d viewers settled, %,d disconnects, %,d jumps; last problem: %s"
                .formatted(
                        what, report.settled(), viewers(), report.disconnects(), report.jumps(), report.lastProblem());
    }

    private boolean isSettled(AudienceReport report) {
        return report.settled() == viewers();
    }

    private int viewers() {
        return Math.max(1, shape.subscribers());
    }

    private List<Long> gatewayPids() {
        return pool.processes().stream().map(ServerProcess::pid).toList();
    }

    private double cpuSeconds() {
        return Stream.concat(target.servers().stream(), pool.processes().stream())
                .mapToDouble(server -> new ProcessGauge(server.pid()).cpuSeconds())
                .sum();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    @Override
    public void close() {
        pool.close();
    }
}
