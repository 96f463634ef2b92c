package dev.skein.replication.host;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.GetStatesRequest;
import dev.skein.proto.replication.v1.GetStatesResponse;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the wall clocks of the other nodes for the {@link ClusterClock}: every five seconds, and on every tick after
 * this node's clock has stepped. The request is a state check for no groups. Runs on the host thread.
 */
final class ClockPoller {

    private static final Logger LOG = LoggerFactory.getLogger(ClockPoller.class);

    private static final long TICK_MILLIS = 200;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long TIMEOUT_MILLIS = 2_000;

    private final RaftLinks links;
    private final Supplier<List<NodeId>> otherNodes;
    private final ClusterClock clock;
    private final Map<NodeId, Long> requestNanos = new HashMap<>();

    ClockPoller(RaftLinks links, Supplier<List<NodeId>> otherNodes, ClusterClock clock) {
        this.links = links;
        this.otherNodes = otherNodes;
        this.clock = clock;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // tick catches every failure and ends with the executor
    void start(ScheduledExecutorService host, MetricRegistry metrics) {
        metrics.registerGauge("clock.peers", clock::peers);
        metrics.registerGauge("clock.offset_millis", () -> clock.machineMillis() - clock.wallMillis());
        host.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            List<NodeId> nodes = otherNodes.get();
            requestNanos.keySet().retainAll(nodes);
            boolean urgent = clock.awaitsConfirmation();
            for (NodeId node : nodes) {
                Long last = requestNanos.get(node);
                if (urgent || last == null || clock.nanoTime() - last >= INTERVAL_NANOS) {
                    links.channel(node).ifPresent(channel -> request(node, channel));
                }
            }
        } catch (RuntimeException failed) {
            LOG.error("could not read the clocks of the other nodes", failed);
        }
    }

    private void request(NodeId node, Channel channel) {
        long sentNanos = clock.nanoTime();
        requestNanos.put(node, sentNanos);
        StateCheckGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .getStates(GetStatesRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(GetStatesResponse response) {
                        if (response.getWallClockMs() > 0) {
                            clock.observe(node, response.getWallClockMs(), sentNanos);
                        }
                    }

                    @Override
                    public void onError(Throwable cause) {
                        LOG.debug("could not read the clock of {}: {}", node, cause.toString());
                    }

                    @Override
                    public void onCompleted() {}
                });
    }
}
