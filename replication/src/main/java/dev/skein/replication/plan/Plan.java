package dev.skein.replication.plan;

import dev.skein.core.ShardId;
import java.util.List;

/**
 * The planner's result.
 *
 * @param moves at most one per shard, the most urgent first
 * @param obstacles what should move and cannot
 */
public record Plan(List<Move> moves, List<Obstacle> obstacles) {

    public Plan {
        moves = List.copyOf(moves);
        obstacles = List.copyOf(obstacles);
    }

    /**
     * Why a shard stays as it is although it should not.
     *
     * @param node the node that keeps a replica, although it is dead, leaving or outside the namespace's regions
     * @param reason in the form {@code field: value (expected: ...)}
     */
    public record Obstacle(ShardId shard, String node, String reason) {}
}
