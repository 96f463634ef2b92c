package dev.skein.benchmarks.report;

import java.util.Locale;

/**
 * What varies within a workload.
 *
 * @param subscribers of fan-out; 0: none, or one
 * @param ratePerSecond of a workload that compares fixed rates; otherwise 0
 * @param nodes storage nodes of the cluster
 * @param skew the Zipf exponent of the channels' popularity: 0 is uniform, 1 is skewed
 */
public record Shape(
        int payloadBytes, int shards, int channels, int subscribers, int ratePerSecond, int nodes, int skew) {

    /** One for each replica of a shard. */
    public static final int USUAL_NODES = 3;

    /** With three nodes, and without a rate. */
    public Shape(int payloadBytes, int shards, int channels, int subscribers) {
        this(payloadBytes, shards, channels, subscribers, 0, USUAL_NODES, 0);
    }

    /** Without a number of subscribers. */
    public static Shape of(int payloadBytes, int shards, int channels) {
        return new Shape(payloadBytes, shards, channels, 0);
    }

    public Shape withPayloadBytes(int others) {
        return new Shape(others, shards, channels, subscribers, ratePerSecond, nodes, skew);
    }

    public Shape withShards(int others) {
        return new Shape(payloadBytes, others, channels, subscribers, ratePerSecond, nodes, skew);
    }

    public Shape withChannels(int others) {
        return new Shape(payloadBytes, shards, others, subscribers, ratePerSecond, nodes, skew);
    }

    public Shape withSubscribers(int others) {
        return new Shape(payloadBytes, shards, channels, others, ratePerSecond, nodes, skew);
    }

    public Shape withRate(int perSecond) {
        return new Shape(payloadBytes, shards, channels, subscribers, perSecond, nodes, skew);
    }

    public Shape withNodes(int others) {
        return new Shape(payloadBytes, shards, channels, subscribers, ratePerSecond, others, skew);
    }

    public Shape skewed() {
        return new Shape(payloadBytes, shards, channels, subscribers, ratePerSecond, nodes, 1);
    }

    /** For people. It ends with the channels. */
    public String describe() {
        return (nodes == USUAL_NODES ? "" : nodes + " nodes, ")
                + (skew == 0 ? "" : "skewed, ")
                + (ratePerSecond == 0 ? "" : String.format(Locale.ROOT, "%,d msg/s, ", ratePerSecond))
                + (subscribers == 0 ? "" : String.format(Locale.ROOT, "%,d subscribers, ", subscribers))
                + String.format(Locale.ROOT, "%,d B, %,d shards, %,d channels", payloadBytes, shards, channels);
    }
}
