package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import java.util.List;

/** Publishes now and then to a channel that nobody listens to: shows what others' load on its node means for it. */
final class Bystander implements AutoCloseable {

    static final int IN_FLIGHT_MAX = 1_000;

    private static final int PER_SECOND = 20;
    private static final int PAYLOAD_BYTES = 100;

    private final TargetClient client;
    private final Acks acks = new Acks();
    private final PublishLoad load;

    /** Starts; the client is closed with it. */
    Bystander(TargetClient client) {
        this.client = client;
        load = new PublishLoad(client, List.of("bystander"), PAYLOAD_BYTES, IN_FLIGHT_MAX, acks);
        load.go(PER_SECOND);
    }

    /** Counts the answers from now on. */
    void open() {
        acks.latencies().openForAnswers();
    }

    /** Adds how long those took, if there were any. */
    Figures addTo(Figures figures) {
        Latencies took = acks.latencies().take();
        return took.isEmpty()
                ? figures
                : figures.with(Figure.BYSTANDER_P50_MS, took.p50Ms()).with(Figure.BYSTANDER_P99_MS, took.p99Ms());
    }

    /** Publishes that failed, in all; they have no latency. */
    long failedCount() {
        return acks.failedCount();
    }

    @Override
    public void close() {
        load.close();
        client.close();
    }
}
