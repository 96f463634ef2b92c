package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.sockets.EdgeFleet;
import dev.skein.benchmarks.sockets.FleetReport;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.GatewayPool.Reading;
import dev.skein.benchmarks.system.RunningGateways;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * WebSockets behind the load balancer of a gateway pool, and a Java client that publishes to their channels. Checks
 * that every acknowledged message is stored once and reaches every socket once. Used by one thread.
 */
final class GatewayTraffic implements AutoCloseable {

    static final Duration TURN = Duration.ofSeconds(1);

    private static final int RATE_MAX = 20;
    private static final int BACKLOG = 10_000;
    /** Connections that open at once: fewer than a listening socket lets wait. */
    private static final int OPENING_MAX = 100;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final GatewayPool pool;
    private final List<String> channels;
    private final int rate;
    private final Acks acks = new Acks();
    private final Deque<Runnable> cleanup = new ArrayDeque<>();
    private final EdgeFleet fleet;
    private final PublishLoad load;

    /** Starts one gateway and the publisher. */
    GatewayTraffic(RunningTarget target, Shape shape, Settings settings, int sessionsMax) throws IOException {
        if (!(target instanceof RunningGateways gateways)) {
            throw new IOException("the system has no gateways");
        }
        channels = Measuring.channels(shape.channels());
        rate = Math.min(RATE_MAX, settings.ratePerSecond());
        pool = gateways.newGatewayPool(sessionsMax);
        cleanup.push(pool::close);
        try {
            pool.scaleTo(1);
            await("the first gateway", readings -> !readings.isEmpty());
            TargetClient publisher = pool.connect();
            cleanup.push(publisher::close);
            load = new PublishLoad(publisher, channels, shape.payloadBytes(), BACKLOG, acks);
            cleanup.push(load::close);
            fleet = new EdgeFleet((client, attempt) -> pool.nextEdge());
            cleanup.push(fleet::close);
            // A channel has an epoch to resume from once it has a message.
            load.go(channels.size());
            Waiting.until("a message in each channel", PATIENCE, () -> acks.ackedCount() >= channels.size());
            load.go(rate);
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    GatewayPool pool() {
        return pool;
    }

    /** Opens or closes sockets without waiting for them. */
    void resize(int sockets) {
        fleet.resize(sockets, GatewayPool.written(channels));
    }

    /** Opens sockets until that many have subscribed. */
    void connect(int sockets) throws IOException {
        Waiting.until(sockets + " WebSockets", PATIENCE, () -> {
            long started = fleet.started();
            resize((int) Math.min(sockets, started + OPENING_MAX));
            return started >= sockets;
        });
    }

    /** Probes the gateways until their readings are as wanted. */
    void await(String what, Predicate<List<Reading>> wanted) throws IOException {
        Waiting.until(what, PATIENCE, () -> {
            Measuring.letPass(TURN);
            return wanted.test(pool.probe());
        });
    }

    static int sockets(List<Reading> readings) {
        return readings.stream().mapToInt(Reading::sockets).sum();
    }

    /**
     * Lets everything arrive, and adds the counts of the checks to the figures.
     *
     * @throws IOException if a message was lost or duplicated
     */
    Figures checked(Figures figures) throws IOException {
        load.drain(PATIENCE);
        Map<String, Long> ends = pool.ends(channels);
        Waiting.within(Duration.ofSeconds(30), () -> fleet.missing(ends) == 0);
        long stored = ends.values().stream().mapToLong(Long::longValue).sum();
        long missing = fleet.missing(ends);
        FleetReport report = fleet.report();
        if (stored != acks.sentCount() || acks.failedCount() + missing + report.gaps() + report.duplicates() != 0) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "%d sent, %d failed, %d stored; sockets: %d missing, %d gaps, %d duplicates. %s",
                    acks.sentCount(),
                    acks.failedCount(),
                    stored,
                    missing,
                    report.gaps(),
                    report.duplicates(),
                    acks.note()));
        }
        load.go(rate);
        return figures.with(Figure.MISSING, (double) missing)
                .with(Figure.GAPS, (double) report.gaps())
                .with(Figure.DUPLICATES, (double) report.duplicates());
    }

    String note() {
        return String.format(
                Locale.ROOT,
                "%,d messages, %,d deliveries",
                acks.ackedCount(),
                fleet.report().delivered());
    }

    @Override
    public void close() {
        while (!cleanup.isEmpty()) {
            cleanup.pop().run();
        }
    }
}
