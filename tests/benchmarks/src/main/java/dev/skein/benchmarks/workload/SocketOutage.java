package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.sockets.FleetReport;
import dev.skein.benchmarks.system.FleetProcess;
import dev.skein.benchmarks.system.RunningRegions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Thousands of WebSockets are in one region, whose process is killed: when they go on elsewhere, and what the clients of the other regions feel of
 * it. The shards are led in the home region, which stays.
 */
final class SocketOutage implements OwnWorkload {

    private static final int RATE_MAX = 200;
    private static final int SECONDS_OF_BACKLOG = 30;
    private static final int SERVED_BEFORE = 3_000;
    private static final Duration LONGEST = Duration.ofSeconds(60);
    private static final Duration DURING_MIN = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration STILL = Duration.ofSeconds(3);
    private static final double NANOS_PER_MILLI = 1e6;

    @Override
    public String name() {
        return "socket-outage";
    }

    @Override
    public String about() {
        return "WebSockets of a region whose process is killed: when they go on elsewhere, and what the others feel of it";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(new Shape(100, 12, 100, 10_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        if (!(target instanceof RunningRegions regions)) {
            throw new IOException("the system has no regions");
        }
        return new Outages(regions, shape, settings);
    }

    /** How late deliveries were for clients of the regions that stay. */
    private record Felt(double othersP99Ms, double browsersP99Ms) {}

    private static final class Outages implements Exercise {

        private final RunningRegions target;
        private final Shape shape;
        private final Settings settings;
        private final int rate;
        private final List<String> channels;
        private final Acks acks = new Acks();
        private final LatencyRecorder others = new LatencyRecorder();
        private final LatencyRecorder browsers = new LatencyRecorder();
        private final List<TargetClient> clients = new ArrayList<>();
        private final PublishLoad load;

        Outages(RunningRegions target, Shape shape, Settings settings) throws IOException {
            this.target = target;
            this.shape = shape;
            this.settings = settings;
            this.rate = Math.min(RATE_MAX, settings.ratePerSecond());
            int backlog = rate * SECONDS_OF_BACKLOG;
            this.channels = Measuring.channels(shape.channels());
            for (String region : target.regions().subList(0, target.regions().size() - 1)) {
                follow(target.connectIn(region, backlog), others);
                follow(target.connectSocketsIn(region), browsers);
            }
            TargetClient publisher = target.connectIn(target.regions().get(0), backlog);
            clients.add(publisher);
            load = new PublishLoad(publisher, channels, shape.payloadBytes(), backlog, acks);
            load.go(rate);
            // Each channel has a message by then.
            Measuring.letPass(settings.warmup());
            serveOnce();
        }

        private void follow(TargetClient client, LatencyRecorder latencies) throws IOException {
            clients.add(client);
            client.subscribe(
                    channels, From.NOW, payload -> latencies.record(Stamp.intendedNanos(payload), System.nanoTime()));
        }

        /** Servers that take over have had clients of this kind before. */
        private void serveOnce() throws IOException {
            int some = Math.min(SERVED_BEFORE, shape.subscribers());
            for (String region : target.regions()) {
                target.connectFleet(region, channels, some).close();
            }
        }

        @Override
        public Figures measure() throws IOException {
            target.awaitHome();
            String region = target.regions().get(target.regions().size() - 1);
            ServerProcess lost = target.serverIn(region);
            try (FleetProcess fleet = target.connectFleet(region, channels, shape.subscribers())) {
                Measuring.letPass(settings.warmup());
                listen(System.nanoTime());
                Measuring.letPass(settings.measure());
                Felt before = felt();
                long failed = acks.failedCount();
                long start = System.nanoTime();
                listen(start);
                lost.kill();
                awaitResumed(fleet, start);
                Felt during = felt();
                // Nothing more is published, so that what is still to come does.
                load.pause();
                return figures(awaitQuiet(fleet), start, before, during)
                        .with(Figure.FAILED, acks.failedCount() - failed);
            } finally {
                lost.restart();
                target.awaitWhole();
                load.go(rate);
            }
        }

        private void awaitResumed(FleetProcess fleet, long start) throws IOException {
            while (System.nanoTime() - start < DURING_MIN.toNanos()
                    || !fleet.report().allResumed() && System.nanoTime() - start < LONGEST.toNanos()) {
                Measuring.letPass(POLL);
            }
        }

        private static FleetReport awaitQuiet(FleetProcess fleet) throws IOException {
            long delivered = -1;
            FleetReport now = fleet.report();
            while (now.delivered() != delivered) {
                delivered = now.delivered();
                Measuring.letPass(STILL);
                now = fleet.report();
            }
            return now;
        }

        private void listen(long fromNanos) {
            others.open(fromNanos);
            browsers.open(fromNanos);
        }

        private Felt felt() {
            return new Felt(others.take().p99Ms(), browsers.take().p99Ms());
        }

        private static Figures figures(FleetReport fleet, long start, Felt before, Felt during) {
            Figures figures = Figures.none()
                    .with(Figure.RESUMED_PERCENT, 100.0 * fleet.resumed() / fleet.size())
                    .with(Figure.OTHERS_BEFORE_P99_MS, before.othersP99Ms())
                    .with(Figure.OTHERS_DURING_P99_MS, during.othersP99Ms())
                    .with(Figure.BROWSERS_BEFORE_P99_MS, before.browsersP99Ms())
                    .with(Figure.BROWSERS_DURING_P99_MS, during.browsersP99Ms())
                    .with(Figure.GAPS, fleet.gaps())
                    .with(Figure.DUPLICATES, fleet.duplicates());
            return fleet.resumed() == 0
                    ? figures
                    : figures.with(Figure.RESUMED_P50_MS, (fleet.resumedNanos().p50() - start) / NANOS_PER_MILLI)
                            .with(Figure.RESUMED_P99_MS, (fleet.resumedNanos().p99() - start) / NANOS_PER_MILLI);
        }

        @Override
        public String note() {
            return acks.note();
        }

        @Override
        public void close() {
            load.close();
            clients.forEach(TargetClient::close);
        }
    }
}
