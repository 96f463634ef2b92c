package dev.skein.replication.host;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.GetStatesRequest;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reads the wall clocks of the other nodes for the {@link ClusterClock}: every five seconds, and on every tick after
 * this node's clock has stepped. The request is a state check for no groups. Runs on the host thread.
 */
final class ClockPoller {

    private static final long TICK_MILLIS = 200;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftLinks links;
    private final Supplier<List<NodeId>> otherNodes;
    private final ClusterClock clock;
    private final Map<NodeId, Long> requestNanos = new HashMap<>();

    ClockPoller(RaftLinks links, Supplier<List<NodeId>> otherNodes, ClusterClock clock) {
        this.links = links;
        this.otherNodes = otherNodes;
        this.clock = clock;
    }

    void start(NodeThreads threads, MetricRegistry metrics) {
        metrics.registerGauge("clock.peers", clock::peers);
        metrics.registerGauge("clock.offset_millis", () -> clock.machineMillis() - clock.wallMillis());
        threads.repeat(0, TICK_MILLIS, "could not read the clocks of the other nodes", this::tick);
    }

    private void tick() {
        List<NodeId> nodes = otherNodes.get();
        requestNanos.keySet().retainAll(nodes);
        clock.retainOnly(nodes);
        boolean urgent = clock.awaitsConfirmation();
        for (NodeId node : nodes) {
            Long last = requestNanos.get(node);
            if (urgent || last == null || clock.nanoTime() - last >= INTERVAL_NANOS) {
                links.channel(node).ifPresent(channel -> request(node, channel));
            }
        }
    }

    private void request(NodeId node, Channel channel) {
        long sentNanos = clock.nanoTime();
        requestNanos.put(node, sentNanos);
        StateCheckService.request(node, channel, GetStatesRequest.getDefaultInstance(), response -> {
            if (response.getWallClockMs() > 0) {
                clock.observe(node, response.getWallClockMs(), sentNanos);
            }
        });
    }
}
