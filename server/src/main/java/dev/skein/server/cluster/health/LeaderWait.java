package dev.skein.server.cluster.health;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.Placement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a starting node's client ports until most of its replicas know their leaders.
 *
 * <p>After a full outage, every client reconnects at once with its subscriptions and unanswered publishes. None of that
 * can succeed without leaders, and on a cold JVM it delays votes enough to make elections fail. The wait is bounded,
 * because a node without a quorum must still serve status requests and stored history.
 */
public final class LeaderWait {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderWait.class);

    static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** Nodes that start together connect within this time. */
    static final Duration NO_QUORUM_TIMEOUT = Duration.ofSeconds(2);

    /** A new node has none, unless it is about to learn of the first namespaces. */
    static final Duration NO_REPLICAS_TIMEOUT = Duration.ofMillis(500);

    /** The other elections get this time. A shard that has lost its quorum must not keep clients from the rest. */
    static final Duration MOSTLY_LED_TIMEOUT = Duration.ofMillis(500);

    private static final long POLL_MILLIS = 20;

    /** What a node knows at one moment. */
    enum State {
        NO_REPLICAS,
        NO_QUORUM,
        ELECTING,
        MOSTLY_LED,
        LED
    }

    private final long startNanos;
    private State state = State.NO_REPLICAS;
    private long sinceNanos;

    LeaderWait(long startNanos) {
        this.startNanos = startNanos;
        this.sinceNanos = startNanos;
    }

    /** Blocks until the wait is over, {@code cancelled} is true, or the thread is interrupted. */
    public static void await(NodeId self, Replication replication, BooleanSupplier cancelled) {
        LeaderWait wait = new LeaderWait(System.nanoTime());
        try {
            while (!cancelled.getAsBoolean() && !wait.isOver(stateOf(self, replication), System.nanoTime())) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        if (wait.state != State.NO_REPLICAS && wait.state != State.LED) {
            LOG.info("serving clients before every local shard has a leader");
        }
    }

    boolean isOver(State present, long nowNanos) {
        if (present != state) {
            state = present;
            sinceNanos = nowNanos;
        }
        Duration limit = switch (state) {
            case NO_REPLICAS -> NO_REPLICAS_TIMEOUT;
            case NO_QUORUM -> NO_QUORUM_TIMEOUT;
            case ELECTING -> TIMEOUT;
            case MOSTLY_LED -> MOSTLY_LED_TIMEOUT;
            case LED -> Duration.ZERO;
        };
        return nowNanos - sinceNanos >= limit.toNanos() || nowNanos - startNanos >= TIMEOUT.toNanos();
    }

    private static State stateOf(NodeId self, Replication replication) {
        List<ShardReplica> replicas = replication.replicas();
        long led = replicas.stream()
                .filter(replica -> replica.isFenced() || replica.leader().isPresent())
                .count();
        ControlState control = replication.control();
        long placed = replication.quarantined().isPresent() ? 0 : placedOn(self, control);
        boolean quorum = 2 * replication.unheard().size() < control.getNodesCount();
        return stateOf(placed, replicas.size(), led, quorum);
    }

    /** Replicas open one by one in the background, so those that are placed here count before they are open. */
    static State stateOf(long placed, long open, long led, boolean quorum) {
        long all = Math.max(placed, open);
        if (all == 0) {
            return State.NO_REPLICAS;
        }
        if (2 * led > all) {
            return led == all ? State.LED : State.MOSTLY_LED;
        }
        return quorum ? State.ELECTING : State.NO_QUORUM;
    }

    private static long placedOn(NodeId self, ControlState control) {
        return control.getNamespacesList().stream()
                .flatMap(namespace -> namespace.getPlacementsList().stream())
                .filter(shard -> Placement.isOn(shard, self.value()))
                .count();
    }
}
