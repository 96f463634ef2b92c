package dev.skein.benchmarks.sockets;

/**
 * What has become of clients that lost their region.
 *
 * @param resumed clients that went on from where they were at least once
 * @param resumedNanos when half of those and when 99 % of them had, as {@link System#nanoTime()}, which all processes of a machine share; 0 before
 *     the first
 * @param delivered messages that reached clients
 * @param gaps times that something was missing
 * @param duplicates times that something came again
 */
public record FleetReport(int size, int resumed, Resumed resumedNanos, long delivered, long gaps, long duplicates) {

    /** Percentiles over clients. */
    public record Resumed(long p50, long p99) {}
}
