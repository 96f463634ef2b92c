package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.measure.ProcessGauge;
import dev.skein.benchmarks.peers.Broadcaster;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.StampSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Joins and deliveries at one fresh server. Used by one thread. */
final class BroadcastRun implements AutoCloseable {

    /** The first round of joins is cold, and the last is warm. */
    private static final int ROUNDS = 5;

    private static final int JOINING_MAX = 200;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(2);

    /** For the server to close the sockets of a round. */
    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);

    record Result(double coldJoinMicros, double warmJoinMicros, double p50Ms, double p99Ms) {}

    private final Broadcaster server;
    private final Shape shape;
    private final EdgeDialer dialer = new EdgeDialer();
    private final List<StampSocket> sockets = new ArrayList<>();
    private final LatencyRecorder delays = new LatencyRecorder();
    private final AtomicLong deliveries = new AtomicLong();

    BroadcastRun(Broadcaster server, Shape shape) {
        this.server = server;
        this.shape = shape;
    }

    /** Fails unless every socket gets every message. */
    Result measure(Settings settings) throws IOException {
        double cold = join();
        double warm = cold;
        for (int round = 1; round < ROUNDS; round++) {
            leave();
            Measuring.letPass(BETWEEN_ROUNDS);
            warm = join();
        }

        send(settings.warmup());
        delays.open(System.nanoTime());
        send(settings.measure());
        var latencies = delays.take();
        return new Result(cold, warm, latencies.p50Ms(), latencies.p99Ms());
    }

    /** Returns the servers' CPU time per socket, in microseconds. */
    private double join() throws IOException {
        AtomicLong joined = new AtomicLong();
        double before = cpuSeconds();
        while (sockets.size() < shape.subscribers()) {
            Waiting.until(
                    "joins at " + server.name(), WAIT_MAX, POLL, () -> sockets.size() - joined.get() < JOINING_MAX);
            StampSocket socket = new StampSocket(server.dialect(), joined::incrementAndGet, this::delivered);
            sockets.add(socket);
            dialer.dial(server.address(), server.path(), socket);
        }
        Waiting.until("joins at " + server.name(), WAIT_MAX, POLL, () -> joined.get() == sockets.size());
        return (cpuSeconds() - before) * 1e6 / sockets.size();
    }

    private void delivered(long sentNanos) {
        delays.record(sentNanos, System.nanoTime());
        deliveries.incrementAndGet();
    }

    /** Open loop: each message carries the time at which it was due. */
    private void send(Duration period) throws IOException {
        long messages = Math.max(1, period.toMillis() * shape.ratePerSecond() / 1_000);
        long expected = deliveries.get() + messages * sockets.size();
        long start = System.nanoTime();
        for (long i = 0; i < messages; i++) {
            long due = start + i * 1_000_000_000L / shape.ratePerSecond();
            Measuring.letPass(Duration.ofNanos(Math.max(0, due - System.nanoTime())));
            server.sender().send(StampSocket.message(due, shape.payloadBytes()));
        }
        Waiting.until("deliveries of " + server.name(), WAIT_MAX, POLL, () -> deliveries.get() >= expected);
    }

    private void leave() {
        sockets.forEach(StampSocket::close);
        sockets.clear();
    }

    private double cpuSeconds() {
        return server.servers().stream()
                .mapToDouble(process -> new ProcessGauge(process.pid()).cpuSeconds())
                .sum();
    }

    @Override
    public void close() {
        leave();
        dialer.close();
    }
}
