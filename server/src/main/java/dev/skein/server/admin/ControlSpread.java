package dev.skein.server.admin;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.GetProgressResponse;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.router.RouterNode;
import dev.skein.server.peer.Blocking;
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
 * gossip, and from the storage nodes that they follow. Thread-safe.
 */
public record ControlSpread(PeerCalls peers, ProgressService progress, RouterNode router, TimeSource time) {

    private static final long PAUSE_MILLIS_MIN = 10;
    private static final long PAUSE_MILLIS_MAX = 250;

    /** Blocks, and returns the sorted names of the nodes that have not confirmed the state in time. */
    List<String> await(ControlState state, Duration timeout) {
        Wait wait = new Wait(this, state.getVersion(), time.nanoTime() + timeout.toNanos());
        Stream<String> storageNodes = PeerCalls.members(state).stream().map(NodeId::value);
        wait.ask(Stream.concat(storageNodes, gateways()));
        return List.copyOf(wait.unconfirmed);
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

        void ask(Stream<String> nodes) {
            nodes.filter(asked::add)
                    .map(node -> Blocking.run(() -> poll(node)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        private void poll(String node) {
            for (long pause = PAUSE_MILLIS_MIN; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
                GetProgressResponse response = spread.peers
                        .atNode(new NodeId(node), spread.progress.call(timeLeft()))
                        .exceptionally(_ -> GetProgressResponse.getDefaultInstance())
                        .join();
                if (response.getControlVersion() >= version) {
                    ask(response.getGatewaysList().stream());
                    return;
                }
                if (timeLeft().toMillis() <= pause) {
                    unconfirmed.add(node);
                    return;
                }
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(pause));
            }
        }

        private Duration timeLeft() {
            return Duration.ofNanos(deadlineNanos - spread.time.nanoTime());
        }
    }
}
