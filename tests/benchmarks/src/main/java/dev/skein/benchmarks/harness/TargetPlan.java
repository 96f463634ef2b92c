package dev.skein.benchmarks.harness;

import java.nio.file.Path;
import java.time.Duration;

/**
 * What to start.
 *
 * @param shards or partitions, or streams, over which channels are spread
 * @param nodes storage nodes; only Skein runs with more than three
 * @param tls for clients, and with mutual authentication between servers
 * @param directory for configuration, logs and data; empty
 * @param retention the age at which messages expire; zero keeps them
 */
public record TargetPlan(
        Durability durability, int shards, int nodes, boolean tls, Path directory, Duration retention) {

    /** How long message ids are remembered where messages expire: the shortest window that Skein allows. */
    public static final Duration DEDUP_WINDOW = Duration.ofMinutes(1);
}
