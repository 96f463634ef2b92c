package dev.skein.benchmarks.harness;

import java.nio.file.Path;

/**
 * What to start.
 *
 * @param shards or partitions, or streams, over which channels are spread
 * @param nodes storage nodes; only Skein runs with more than three
 * @param tls for clients, and with mutual authentication between servers
 * @param directory for configuration, logs and data; empty
 */
public record TargetPlan(Durability durability, int shards, int nodes, boolean tls, Path directory) {}
