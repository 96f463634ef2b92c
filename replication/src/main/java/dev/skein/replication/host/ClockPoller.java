package dev.skein.replication.host;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.replication.group.ClusterClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Reads the wall clocks of other nodes for the {@link ClusterClock}: every five seconds, and on every tick after this
 * node's clock has stepped. Owned by the thread that runs it.
 */
public final class ClockPoller implements Runnable {

    public static final long TICK_MILLIS = 200;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Reader reader;
    private final Supplier<List<NodeId>> otherNodes;
    private final ClusterClock clock;
    private final Map<NodeId, Long> requestNanos = new HashMap<>();

    /** Asks a node for its wall clock, without blocking. */
    public interface Reader {

        /** Returns false if there is no link to the node yet. A node that does not respond reports nothing. */
        boolean request(NodeId node, LongConsumer wallMillis);
    }

    public ClockPoller(Reader reader, Supplier<List<NodeId>> otherNodes, ClusterClock clock, MetricRegistry metrics) {
        this.reader = reader;
        this.otherNodes = otherNodes;
        this.clock = clock;
        metrics.registerGauge("clock.peers", clock::peers);
        metrics.registerGauge("clock.offset_millis", () -> clock.machineMillis() - clock.wallMillis());
    }

    @Override
    public void run() {
        List<NodeId> nodes = otherNodes.get();
        requestNanos.keySet().retainAll(nodes);
        clock.retainOnly(nodes);
        boolean urgent = clock.awaitsConfirmation();
        for (NodeId node : nodes) {
            Long last = requestNanos.get(node);
            if (urgent || last == null || clock.nanoTime() - last >= INTERVAL_NANOS) {
                request(node);
            }
        }
    }

    private void request(NodeId node) {
        long sentNanos = clock.nanoTime();
        if (reader.request(node, wallMillis -> clock.observe(node, wallMillis, sentNanos))) {
            requestNanos.put(node, sentNanos);
        }
    }
}
