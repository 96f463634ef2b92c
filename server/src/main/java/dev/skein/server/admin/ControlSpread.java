package dev.skein.server.admin;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.GetProgressResponse;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.router.RouterNode;
import dev.skein.server.peer.PeerCalls;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * Waits until every node enforces a control state. The state lists the storage nodes. Gateway-only nodes are known from
 * gossip, and from the storage nodes that they follow. Thread-safe; never blocks.
 */
public record ControlSpread(
        PeerCalls peers, ProgressService progress, RouterNode router, PeerCalls.Timers timers, TimeSource time) {

    private static final long PAUSE_MILLIS_MIN = 10;
    private static final long PAUSE_MILLIS_MAX = 250;

    /** Completes with the sorted names of the nodes that have not confirmed the state in time. Never fails. */
    CompletableFuture<List<String>> await(ControlState state, Duration timeout) {
        Wait wait = new Wait(this, state.getVersion(), time.nanoTime() + timeout.toNanos());
        Stream<String> storageNodes = PeerCalls.members(state).stream().map(NodeId::value);
        return wait.ask(Stream.concat(storageNodes, gateways())).thenApply(done -> List.copyOf(wait.unconfirmed));
    }

    /** A gateway that seems dead may only be cut off. By the time that gossip forgets it, it has stopped serving. */
    private Stream<String> gateways() {
        return router.members().stream()
                .filter(member -> member.record().getGateway() && member.state() != RouterNode.MemberState.LEFT)
                .map(member -> member.record().getNode());
    }

    private static final class Wait {

        private final ControlSpread spread;
        private final long version;
        private final long deadlineNanos;
        private final Set<String> asked = ConcurrentHashMap.newKeySet();
        private final Set<String> unconfirmed = new ConcurrentSkipListSet<>();

        Wait(ControlSpread spread, long version, long deadlineNanos) {
            this.spread = spread;
            this.version = version;
            this.deadlineNanos = deadlineNanos;
        }

        CompletableFuture<Void> ask(Stream<String> nodes) {
            return CompletableFuture.allOf(nodes.filter(asked::add)
                    .map(node -> poll(node, PAUSE_MILLIS_MIN))
                    .toArray(CompletableFuture[]::new));
        }

        private CompletableFuture<Void> poll(String node, long pauseMillis) {
            return spread.peers
                    .atNode(new NodeId(node), spread.progress.call(timeLeft()))
                    .exceptionally(unreached -> GetProgressResponse.getDefaultInstance())
                    .thenCompose(response -> response.getControlVersion() >= version
                            ? ask(response.getGatewaysList().stream())
                            : retry(node, pauseMillis));
        }

        private CompletableFuture<Void> retry(String node, long pauseMillis) {
            if (timeLeft().toMillis() <= pauseMillis) {
                unconfirmed.add(node);
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            spread.timers.schedule(pauseMillis, () -> pause.complete(null));
            return pause.thenCompose(over -> poll(node, Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)));
        }

        private Duration timeLeft() {
            return Duration.ofNanos(deadlineNanos - spread.time.nanoTime());
        }
    }
}
