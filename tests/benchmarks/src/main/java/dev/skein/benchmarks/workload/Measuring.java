package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.measure.Counts;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.Sent;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.ThreadCost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** What every workload needs around its load: time that passes, meters, names, figures made of them. */
final class Measuring {

    private static final double MIB = 1 << 20;
    private static final double MILLION = 1e6;

    private static final Duration REHEARSAL = Duration.ofSeconds(5);

    private Measuring() {}

    static UsageMeter meter(RunningTarget target) {
        return UsageMeter.start(
                target.servers().stream().map(ServerProcess::pid).toList());
    }

    /** Lets the load run. */
    static void letPass(Duration time) throws IOException {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while measuring", e);
        }
    }

    /** Closes what may throw anything. */
    static void end(AutoCloseable what) throws IOException {
        try {
            what.close();
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("can't close", e);
        }
    }

    static List<String> channels(int count) {
        return IntStream.range(0, count).mapToObj(i -> "c" + i).toList();
    }

    /** What the messages of a stretch of time have cost. */
    static Figures cost(Figures figures, Usage usage, long messages, long payloadBytes) {
        double millions = messages / MILLION;
        Counts servers = usage.serverCounts();
        Counts client = usage.clientCounts();
        return figures.with(Figure.SERVER_CPU, usage.serverCpuSeconds() / millions)
                .with(Figure.CLIENT_CPU, usage.clientCpuSeconds() / millions)
                .with(Figure.RSS_MIB, usage.residentBytes() / MIB)
                .with(Figure.BYTES_WRITTEN, (double) usage.writtenBytes() / usage.servers() / payloadBytes)
                .with(Figure.SERVER_SWITCHES, switches(servers) / messages)
                .with(Figure.CLIENT_SWITCHES, switches(client) / messages)
                .with(Figure.SERVER_IO_CALLS, ioCalls(servers) / messages)
                .with(Figure.CLIENT_IO_CALLS, ioCalls(client) / messages)
                .with(Figure.SERVER_SEGMENTS, sent(servers, Sent::segments) / messages)
                .with(Figure.CLIENT_SEGMENTS, sent(client, Sent::segments) / messages)
                .with(Figure.SERVER_NETWORK_BYTES, sent(servers, Sent::bytes) / messages)
                .with(Figure.CLIENT_NETWORK_BYTES, sent(client, Sent::bytes) / messages)
                .with(Figure.DISK_BYTES, (double) usage.writtenBytes() / messages)
                .withThreads(messages == 0 ? List.of() : threads(servers, messages));
    }

    /** What a stretch of time without messages has cost. */
    static Figures idleCost(Usage usage) {
        Counts servers = usage.serverCounts();
        double seconds = usage.seconds();
        return Figures.none()
                .with(Figure.IDLE_CPU, usage.serverCpuSeconds() / seconds * 100)
                .with(Figure.RSS_MIB, usage.residentBytes() / MIB)
                .with(Figure.SWITCHES_PER_SEC, switches(servers) / seconds)
                .with(Figure.IO_CALLS_PER_SEC, ioCalls(servers) / seconds)
                .with(Figure.SEGMENTS_PER_SEC, sent(servers, Sent::segments) / seconds)
                .with(Figure.NETWORK_BYTES_PER_SEC, sent(servers, Sent::bytes) / seconds)
                .with(Figure.DISK_BYTES_PER_SEC, usage.writtenBytes() / seconds)
                .withThreads(threads(servers, seconds));
    }

    /** Not a number without {@code /proc}, so that the figure is left out. */
    private static double switches(Counts counts) {
        return counts.threads().isEmpty() ? Double.NaN : counts.switches();
    }

    private static double ioCalls(Counts counts) {
        return counts.threads().isEmpty() ? Double.NaN : counts.ioCalls();
    }

    private static double sent(Counts counts, ToDoubleFunction<Sent> value) {
        return counts.sent().map(value::applyAsDouble).orElse(Double.NaN);
    }

    private static List<ThreadCost> threads(Counts counts, double units) {
        List<ThreadCost> costs = new ArrayList<>();
        counts.threads()
                .forEach((name, used) -> costs.add(new ThreadCost(
                        name,
                        used.threads(),
                        used.cpuNanos() / 1e3 / units,
                        used.voluntarySwitches() / units,
                        used.involuntarySwitches() / units,
                        used.ioCalls() / units)));
        return costs;
    }

    static Figures publishLatency(Figures figures, Latencies latencies) {
        return latencies.isEmpty()
                ? figures
                : figures.with(Figure.P50_MS, latencies.p50Ms())
                        .with(Figure.P99_MS, latencies.p99Ms())
                        .with(Figure.P999_MS, latencies.p999Ms());
    }

    static Figures deliveryLatency(Figures figures, Latencies latencies) {
        return latencies.isEmpty()
                ? figures
                : figures.with(Figure.DELIVERY_P50_MS, latencies.p50Ms())
                        .with(Figure.DELIVERY_P99_MS, latencies.p99Ms())
                        .with(Figure.DELIVERY_P999_MS, latencies.p999Ms());
    }

    /** One measurement. */
    interface Round {
        Figures measure(Duration length) throws IOException;
    }

    /**
     * Warms up by measurements that nobody reads. Mere load would leave pausing and recording for the first one that counts, and the compilers would
     * then do much of their work again, on the cores that are being measured.
     */
    static void rehearse(Settings settings, Round round) throws IOException {
        Duration left = settings.warmup();
        while (left.compareTo(Duration.ZERO) > 0) {
            round.measure(left.compareTo(REHEARSAL) < 0 ? left : REHEARSAL);
            left = left.minus(REHEARSAL);
        }
    }
}
