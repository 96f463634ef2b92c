package dev.skein.replication.plan;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ShardPlacement;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A new placement for one shard. It is valid on its own, whichever other moves of the plan are made.
 *
 * @param from the placement in the control state
 * @param to the placement that replaces it, without the birth configuration
 * @param bytes what has to be copied, for all added replicas together
 */
public record Move(ShardId shard, ShardPlacement from, ShardPlacement to, Cause cause, long bytes) {

    /** Nodes that get a copy. Empty if only the leader or the roles change. */
    public List<String> added() {
        return difference(to, from);
    }

    /** Nodes that lose their copy. */
    public List<String> removed() {
        return difference(from, to);
    }

    /** Whether two placements have different voters or learners, in whatever order. */
    public static boolean changesMembers(ShardPlacement from, ShardPlacement to) {
        return !Set.copyOf(from.getVotersList()).equals(Set.copyOf(to.getVotersList()))
                || !Set.copyOf(from.getLearnersList()).equals(Set.copyOf(to.getLearnersList()));
    }

    private static List<String> difference(ShardPlacement with, ShardPlacement without) {
        return Stream.concat(with.getVotersList().stream(), with.getLearnersList().stream())
                .filter(node -> !without.getVotersList().contains(node)
                        && !without.getLearnersList().contains(node))
                .toList();
    }

    /** Why a shard moves, the most urgent cause first. */
    public enum Cause {
        /** A replica is on a dead node. */
        DEAD_NODE,
        /** The placement does not match the survival goal, the home region or the permitted regions. */
        POLICY,
        /** A replica is on a node that is being removed. */
        LEAVING_NODE,
        /** The shard's home follows its publishers. */
        PUBLISHERS,
        /** Disk use is uneven, or a disk is nearly full. */
        DISK,
        /** Replica counts are uneven. */
        REPLICAS,
        /** Leader counts are uneven. */
        LEADERS
    }
}
