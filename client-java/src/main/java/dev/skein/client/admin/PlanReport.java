package dev.skein.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * The result of a dry run. Bytes are estimates.
 *
 * @param change what the changes would move
 * @param loss the forecast for the lost region, if one was named
 * @param unreachable nodes that did not report; they count as alive unless the balancer considers them dead
 * @param shardsWithoutSize shards whose size is unknown, and which count as empty
 */
public record PlanReport(Outcome change, Optional<RegionLoss> loss, List<String> unreachable, int shardsWithoutSize) {

    public PlanReport {
        unreachable = List.copyOf(unreachable);
    }

    /** Whether every move can be made, also after the loss of the region if one was named. */
    public boolean hasRoom() {
        return change.problems().isEmpty()
                && loss.map(lost -> lost.rebuild().problems().isEmpty()).orElse(true);
    }

    /**
     * The difference between two placements of the cluster.
     *
     * @param shardsMoved shards whose placement changes
     * @param copies replicas that have to be created, without those of new namespaces
     * @param bytes the size of those copies
     * @param leaderChanges shards that get another preferred leader
     * @param moves the first 1,000 moves
     * @param nodes what each node holds before and after
     * @param problems what prevents or endangers the outcome; at most 100
     */
    public record Outcome(
            int shardsMoved,
            int copies,
            long bytes,
            int leaderChanges,
            List<ShardMove> moves,
            List<NodeForecast> nodes,
            List<String> problems) {

        public Outcome {
            moves = List.copyOf(moves);
            nodes = List.copyOf(nodes);
            problems = List.copyOf(problems);
        }
    }

    /**
     * One shard that moves.
     *
     * @param namespace its namespace
     * @param shard its number
     * @param added nodes that get a copy
     * @param removed nodes that lose theirs
     * @param leader the preferred leader afterwards
     * @param bytes the size of the new copies
     */
    public record ShardMove(
            String namespace, int shard, List<String> added, List<String> removed, String leader, long bytes) {

        public ShardMove {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /**
     * What a node holds before and after.
     *
     * @param node its id; an added node is named new-1, new-2 and so on
     * @param region its region
     * @param zone its zone
     * @param before its share now
     * @param after its share after the moves
     * @param diskBytes the size of its data volume; 0: unknown
     * @param freeBytesAfter free space after the moves; negative if it does not suffice, and 0 if the disk is unknown
     */
    public record NodeForecast(
            String node, String region, String zone, Share before, Share after, long diskBytes, long freeBytesAfter) {}

    /**
     * What is placed on a node.
     *
     * @param replicas voters and learners
     * @param leaders shards of which it is the preferred leader
     * @param bytes the size of its replicas
     */
    public record Share(int replicas, int leaders, long bytes) {}

    /**
     * What the loss of a region would mean.
     *
     * @param region the region
     * @param shardsWithoutQuorum shards that stop until it returns or is given up with a forced recovery
     * @param shardsWithoutReplica of those, shards that have no replica elsewhere
     * @param belowGoal namespaces whose survival goal the other regions cannot meet
     * @param rebuild the moves that rebuild its replicas on the survivors
     */
    public record RegionLoss(
            String region, int shardsWithoutQuorum, int shardsWithoutReplica, List<String> belowGoal, Outcome rebuild) {

        public RegionLoss {
            belowGoal = List.copyOf(belowGoal);
        }
    }
}
