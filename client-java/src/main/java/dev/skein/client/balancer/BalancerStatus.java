package dev.skein.client.balancer;

import java.time.Duration;
import java.util.List;

/**
 * What the balancer is doing.
 *
 * @param state the state
 * @param detail why it is in this state; may be empty
 * @param leader the node that runs the balancer; empty: unknown
 * @param settings the settings in force
 * @param moves the 256 oldest moves under way
 * @param movesRunning all moves under way, including those that a change of a namespace started
 * @param movesPending moves that are planned and not started
 * @param absent nodes that do not report to the leader
 */
public record BalancerStatus(
        State state,
        String detail,
        String leader,
        Settings settings,
        List<Move> moves,
        int movesRunning,
        int movesPending,
        List<AbsentNode> absent) {

    public BalancerStatus {
        moves = List.copyOf(moves);
        absent = List.copyOf(absent);
    }

    /** The balancer's state. */
    public enum State {
        /** The node that responded has no recent status from a control leader. */
        UNKNOWN,
        /** The cluster is below feature level 5. */
        OFF,
        /** No move is under way or planned. */
        BALANCED,
        /** Replicas or leaders are moving. */
        MOVING,
        /** Moves may be needed, but cannot be planned or started now. */
        WAITING,
        /** An operator has paused the balancer. */
        PAUSED
    }

    /** How far a move is. */
    public enum Phase {
        /** A later release reported a phase that this one does not know. */
        UNKNOWN,
        /** A new replica is copying the shard. */
        COPYING,
        /** The new replicas have the data, and the Raft group is changing its members. */
        SWITCHING,
        /** A new replica's node is unreachable or has a degraded disk, or the shard has no leader. */
        BLOCKED
    }

    /**
     * The cluster-wide settings.
     *
     * @param paused whether only removals start moves
     * @param movesMax the most shards whose replicas are being moved at a time
     * @param deadAfter how long a node must be unreachable before its replicas are replaced
     */
    public record Settings(boolean paused, int movesMax, Duration deadAfter) {}

    /**
     * A shard whose Raft group does not match its placement yet.
     *
     * @param namespace the shard's namespace
     * @param shard its number
     * @param from nodes that lose their replica or their vote
     * @param to nodes that gain a replica or a vote
     * @param phase how far it is
     * @param bytesDone estimated bytes that have arrived
     * @param bytesTotal estimated bytes to copy
     * @param age since the present control leader first saw the move
     * @param reason why it was started; empty: unknown
     */
    public record Move(
            String namespace,
            int shard,
            List<String> from,
            List<String> to,
            Phase phase,
            long bytesDone,
            long bytesTotal,
            Duration age,
            String reason) {

        public Move {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }
    }

    /**
     * A node that does not report to the control leader.
     *
     * @param node its id
     * @param silent how long the other nodes of its region have not reached it; zero if some node reaches it
     * @param dead its replicas are being replaced
     * @param regionLost no node of its region reports, so its replicas are not replaced
     */
    public record AbsentNode(String node, Duration silent, boolean dead, boolean regionLost) {}
}
