package dev.skein.client.topology;

import java.util.List;

/**
 * The progress of a region's removal.
 *
 * @param removed the cluster has no such region any more, and its processes can be stopped
 * @param nodesLeft its nodes that are still members
 * @param shardsLeft shards that still need one of these nodes, counted for each node
 * @param sessionsLeft sessions that are still open on these nodes
 */
public record RegionRemoval(boolean removed, List<String> nodesLeft, int shardsLeft, int sessionsLeft) {

    /** Copies the list. */
    public RegionRemoval {
        nodesLeft = List.copyOf(nodesLeft);
    }
}
