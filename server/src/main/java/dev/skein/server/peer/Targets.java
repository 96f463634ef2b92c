package dev.skein.server.peer;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.ReplicaOrder;
import dev.skein.wire.Errors;
import java.util.Optional;
import java.util.Set;

/** Chooses the node for each attempt of one call. One thread at a time uses it. */
interface Targets {
    /**
     * Returns the best node.
     *
     * @param tried the nodes that have failed in this round
     * @throws ReplicationException if there is none at the moment
     */
    NodeId next(Set<NodeId> tried);

    /** An attempt has failed in a way that is not final; {@code lost} if the node did not respond. */
    default void failed(NodeId node, Error error, boolean lost) {}

    /** The leader of a shard. Refusals correct the directory for all other calls too. */
    record ShardLeader(LeaderDirectory leaders, ShardId shard) implements Targets {
        @Override
        public NodeId next(Set<NodeId> tried) {
            return leaders.target(shard)
                    .orElseThrow(() ->
                            new ReplicationException(Reason.REASON_NO_LEADER, "shard " + shard + " has no leader"));
        }

        @Override
        public void failed(NodeId node, Error error, boolean lost) {
            if (lost || Errors.retryClass(error.getReason()) != RetryClass.RETRY_CLASS_SAME_TARGET) {
                leaders.refused(shard, node, PeerErrors.leader(error));
            }
        }
    }

    /** The replicas of a shard, nearest first. */
    record Replicas(ReplicaOrder order, ShardId shard) implements Targets {
        @Override
        public NodeId next(Set<NodeId> tried) {
            Optional<NodeId> untried = tried.isEmpty()
                    ? Optional.empty()
                    : order.of(shard).stream()
                            .filter(node -> !tried.contains(node))
                            .findFirst();
            return untried.or(() -> order.nearest(shard))
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_NO_REPLICA, Checks.text("shard", shard, "one with replicas")));
        }

        @Override
        public void failed(NodeId node, Error error, boolean lost) {
            if (error.getReason() == Reason.REASON_READ_NOT_CONFIRMED) {
                order.failed(node);
            }
        }
    }

    /** The leader of the control group: the one that the last refusal named, or else the one that this node knows. */
    final class ControlLeader implements Targets {
        private final Locations locations;
        private Optional<NodeId> hint = Optional.empty();

        ControlLeader(Locations locations) {
            this.locations = locations;
        }

        @Override
        public NodeId next(Set<NodeId> tried) {
            return hint.or(locations::controlLeader)
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_NO_LEADER,
                            "the control group has no leader; check with skein status that"
                                    + " a majority of its voters is alive"));
        }

        @Override
        public void failed(NodeId node, Error error, boolean lost) {
            hint = PeerErrors.leader(error);
        }
    }
}
