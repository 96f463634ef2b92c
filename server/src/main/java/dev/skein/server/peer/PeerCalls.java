package dev.skein.server.peer;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.runtime.loop.Loop;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes every unary call to another node. It chooses the target, takes the local shortcut, follows leader hints, and
 * retries until the timeout. Futures fail with {@link ReplicationException}. Thread-safe; never blocks.
 */
public final class PeerCalls {
    private static final Logger log = LoggerFactory.getLogger(PeerCalls.class);

    private final Locations locations;
    private final PeerChannels channels;
    private final Timers timers;
    private final TimeSource time;
    private final Requester requester;

    /** Runs retries and the timeouts of local attempts. */
    public interface Timers {
        Loop.Timer schedule(long delayMillis, Runnable task);
    }

    /**
     * What several nodes responded, both in the order of their names.
     *
     * @param unreached the nodes that refused or did not respond
     */
    public record Responses<T>(Map<String, T> byNode, List<String> unreached) {}

    public PeerCalls(Locations locations, PeerChannels channels, Timers timers, TimeSource time) {
        this(locations, channels, timers, time, Requester.NODE);
    }

    private PeerCalls(Locations locations, PeerChannels channels, Timers timers, TimeSource time, Requester requester) {
        this.requester = requester;
        this.locations = locations;
        this.channels = channels;
        this.timers = timers;
        this.time = time;
    }

    /**
     * The same for the reads of one client. Once its lifetime has ended, its downloads end and nothing is retried, so
     * that pages for which nobody waits do not occupy a link.
     */
    public PeerCalls onBehalfOf(Requester client) {
        return new PeerCalls(locations, channels, timers, time, client);
    }

    /** Calls the leader of a shard, also in a namespace that is being restored. */
    public <T> CompletableFuture<T> atLeader(ShardId shard, PeerCall<T> call) {
        return new Attempts<>(this, new Targets.ShardLeader(locations.leaders(), shard), call).start();
    }

    /** Calls the leader of the control group. */
    public <T> CompletableFuture<T> atControlLeader(PeerCall<T> call) {
        return new Attempts<>(this, new Targets.ControlLeader(locations), call).start();
    }

    /** Calls the replicas of a shard in the {@link ReplicaOrder}, until one responds. */
    public <T> CompletableFuture<T> atReplica(ShardId shard, PeerCall<T> call) {
        return new Attempts<>(this, new Targets.Replicas(locations.replicas(), shard), call).start();
    }

    /** Calls one node, once. */
    public <T> CompletableFuture<T> atNode(NodeId node, PeerCall<T> call) {
        return new Attempts<>(this, tried -> node, call.once()).start();
    }

    /** Calls all these nodes at the same time, once each. Never fails. */
    public <T> CompletableFuture<Responses<T>> atEach(Collection<NodeId> nodes, PeerCall<T> call) {
        Map<String, CompletableFuture<T>> calls = new TreeMap<>();
        nodes.forEach(node -> calls.put(node.value(), atNode(node, call)));
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .handle((done, anyFailure) -> gather(calls));
    }

    /** The storage nodes of a control state. */
    public static List<NodeId> members(ControlState state) {
        return state.getNodesList().stream()
                .map(node -> new NodeId(node.getNode()))
                .toList();
    }

    public Requester requester() {
        return requester;
    }

    public Locations locations() {
        return locations;
    }

    /** Whether this node knows another's address. */
    public boolean knows(NodeId node) {
        return channels.to(node).isPresent();
    }

    <T> CompletableFuture<T> attempt(NodeId node, PeerCall<T> call, Duration timeLeft) {
        try {
            if (call.local != null && node.equals(locations.self())) {
                return call.attemptTimeout == null ? limited(call.local.get(), timeLeft) : call.local.get();
            }
            if (call.skipsSuspects && !locations.neighbours().reachable(node)) {
                throw new ReplicationException(Reason.REASON_NO_REPLICA, "node " + node + " is unreachable");
            }
            ManagedChannel channel = channels.to(node)
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_NO_REPLICA, Checks.text("node", node, "one whose address is known")));
            Duration timeout = call.attemptTimeout == null
                    ? timeLeft
                    : Duration.ofNanos(channels.roundTrips().timeoutNanos(node, call.attemptTimeout.toNanos()));
            return call.remote.apply(new Peer(node, channel, timeout, requester));
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    boolean isCancelled() {
        return requester.lifetime().isCancelled();
    }

    void schedule(long delayMillis, Runnable task) {
        timers.schedule(delayMillis, task);
    }

    long nanoTime() {
        return time.nanoTime();
    }

    private <T> CompletableFuture<T> limited(CompletableFuture<T> attempt, Duration timeout) {
        if (attempt.isDone()) {
            return attempt;
        }
        CompletableFuture<T> limited = attempt.copy();
        Loop.Timer timer = timers.schedule(
                timeout.toMillis(),
                () -> limited.completeExceptionally(new TimeoutException("node " + locations.self() + " timed out")));
        return limited.whenComplete((value, failure) -> timer.cancel());
    }

    private static <T> Responses<T> gather(Map<String, CompletableFuture<T>> calls) {
        Responses<T> all = new Responses<>(new TreeMap<>(), new ArrayList<>());
        calls.forEach((node, call) -> {
            try {
                all.byNode().put(node, call.join());
            } catch (CompletionException failure) {
                log.debug("node {} was not reached: {}", node, failure.getMessage());
                all.unreached().add(node);
            }
        });
        return all;
    }
}
