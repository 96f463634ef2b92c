package dev.skein.replication.host;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.GetStatesRequest;
import dev.skein.proto.replication.v1.GetStatesResponse;
import dev.skein.proto.replication.v1.StatePoint;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the other nodes for the states of their replicas, one node a second, and lets each replica here compare itself. A node whose answer
 * could say nothing new, because nothing was applied here since the last one, is asked only now and then. On the host thread.
 */
final class StateComparer {

    private static final long TICK_MILLIS = 1_000;

    /** Two idle replicas may have been asked at different moments the last time. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final RaftLinks links;
    private final NodeThreads threads;
    private final Supplier<Map<String, HostedShard>> shards;
    private final Supplier<List<NodeId>> nodes;
    private final TimeSource time;
    private final Meter compared;
    private final Map<NodeId, Asked> asked = new HashMap<>();
    private int turn;

    /** When a node was last asked, and how far this node was then. */
    private record Asked(long nanos, long appliedSum) {}

    /**
     * A comparer.
     *
     * @param shards the replicas here, by group
     * @param nodes the other nodes
     */
    StateComparer(
            RaftLinks links,
            NodeThreads threads,
            Supplier<Map<String, HostedShard>> shards,
            Supplier<List<NodeId>> nodes,
            TimeSource time,
            MetricRegistry metrics) {
        this.links = links;
        this.threads = threads;
        this.shards = shards;
        this.nodes = nodes;
        this.time = time;
        this.compared = metrics.meter("state.digests-compared");
    }

    void start() {
        threads.repeat(TICK_MILLIS, TICK_MILLIS, "states not compared", this::tick);
    }

    private void tick() {
        List<NodeId> others = nodes.get();
        asked.keySet().retainAll(others);
        long applied = appliedSum();
        for (int i = 0; i < others.size(); i++) {
            NodeId node = others.get(Math.floorMod(turn++, others.size()));
            if (isDue(node, applied) && ask(node)) {
                return;
            }
        }
    }

    private boolean isDue(NodeId node, long applied) {
        Asked last = asked.get(node);
        return last == null || last.appliedSum() != applied || time.nanoTime() - last.nanos() > IDLE_NANOS;
    }

    private long appliedSum() {
        return shards.get().values().stream()
                .mapToLong(HostedShard::appliedIndex)
                .sum();
    }

    private boolean ask(NodeId node) {
        Optional<Channel> channel = links.channel(node);
        if (channel.isEmpty()) {
            return false;
        }
        asked.put(node, new Asked(time.nanoTime(), appliedSum()));
        GetStatesRequest.Builder request =
                GetStatesRequest.newBuilder().addAllGroups(shards.get().keySet());
        StateCheckService.request(
                node, channel.get(), request.build(), answer -> threads.host.execute(() -> heard(node, answer)));
        return true;
    }

    private void heard(NodeId node, GetStatesResponse answer) {
        if (answer.getDigestVersion() != StateCheckService.DIGEST_VERSION) {
            return;
        }
        Map<String, HostedShard> here = shards.get();
        answer.getGroupsList().forEach(states -> {
            HostedShard shard = here.get(states.getGroup());
            if (shard != null) {
                compared.mark(shard.compare(node, points(states.getPointsList())));
            }
        });
    }

    private static Map<Long, Long> points(List<StatePoint> points) {
        Map<Long, Long> all = new HashMap<>();
        points.forEach(point -> all.put(point.getIndex(), point.getDigest()));
        return all;
    }
}
