package dev.skein.server.cluster.elastic;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a node knows of all nodes.
 *
 * @param self this node
 * @param others the other nodes that serve clients
 * @param rttMicros round trips from here to other regions; a region that isn't there counts as the farthest
 * @param removing names of the nodes that are being removed from the cluster
 */
public record Fleet(NodeLoad self, List<NodeLoad> others, Map<String, Long> rttMicros, Set<String> removing) {

    public Fleet {
        others = List.copyOf(others);
        rttMicros = Map.copyOf(rttMicros);
        removing = Set.copyOf(removing);
    }

    boolean isRemoving(NodeLoad node) {
        return removing.contains(node.node());
    }

    /** Microseconds to a region and back. */
    public long distance(String region) {
        return rttMicros.getOrDefault(region, Long.MAX_VALUE);
    }
}
