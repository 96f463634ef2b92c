package dev.skein.testkit;

import java.net.URI;
import java.util.List;

/** One region of a {@link SkeinExtension}. It has one node, whose addresses stay the same when it is restored. */
public final class Region {

    private final TestCluster cluster;
    private final ClusterFiles.Node node;

    Region(TestCluster cluster, ClusterFiles.Node node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** The name of the region. */
    public String name() {
        return node.region();
    }

    /** The node's client address, as {@code host:port}. */
    public String endpoint() {
        return node.client();
    }

    /** The node's gateway, as {@code http://host:port}. Pages from {@code localhost} and 127.0.0.1 may connect. */
    public URI gateway() {
        return URI.create("http://" + node.gateway());
    }

    /** False between {@link #stop} and {@link #restore}. */
    public boolean isRunning() {
        return cluster.isRunning(node);
    }

    /**
     * Stops the node without a handover, as in an outage; its data stays. Two running regions of three elect new
     * leaders and continue. Does nothing if the region is stopped.
     */
    public void stop() {
        cluster.stop(node);
    }

    /**
     * Starts the node again on its data. If no other region is stopped, this also waits until every shard has a leader.
     * If both others are stopped, the node waits 10 s for a leader first. Does nothing if the region runs.
     */
    public void restore() {
        cluster.restore(List.of(node));
    }

    @Override
    public String toString() {
        return name();
    }
}
