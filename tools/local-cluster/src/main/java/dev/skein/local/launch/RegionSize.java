package dev.skein.local.launch;

import dev.skein.core.Checks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The number of nodes that a region is to have, and which nodes to add or remove to get there.
 *
 * @param nodes storage nodes; 0 removes the region
 */
public record RegionSize(String region, int nodes, int gateways) {

    public RegionSize {
        ClusterPlan.checkRegion(region);
        Checks.check(nodes >= 0 && nodes <= Scaling.NODES_MAX, "nodes", nodes, "0 to " + Scaling.NODES_MAX);
        Checks.check(gateways >= 0 && gateways <= Scaling.NODES_MAX, "gateways", gateways, "0 to " + Scaling.NODES_MAX);
        Checks.check(nodes > 0 || gateways == 0, "gateways", gateways, "0 in a region without storage nodes");
    }

    /** Each new storage node goes to the zone that has the fewest. */
    public List<Position> storageToAdd(ClusterState state) {
        List<String> taken = zones(state.storageNodes(region));
        List<Position> added = new ArrayList<>();
        while (taken.size() < nodes) {
            String zone = IntStream.range(0, state.plan().zones())
                    .mapToObj(ClusterPlan::zoneName)
                    .min(Comparator.comparingInt(each -> Collections.frequency(taken, each)))
                    .orElseThrow();
            taken.add(zone);
            added.add(Position.storage(region, zone));
        }
        return added;
    }

    /** In order: each is the newest node of a zone that has the most. */
    public List<String> storageToRemove(ClusterState state) {
        List<NodeRecord> left = new ArrayList<>(state.storageNodes(region));
        Collections.reverse(left);
        List<String> removed = new ArrayList<>();
        while (left.size() > nodes) {
            List<String> taken = zones(left);
            NodeRecord next =
                    Collections.max(left, Comparator.comparingInt(node -> Collections.frequency(taken, node.zone())));
            left.remove(next);
            removed.add(next.id());
        }
        return removed;
    }

    public List<Position> gatewaysToAdd(ClusterState state) {
        return Collections.nCopies(Math.max(0, gateways - state.gateways(region).size()), Position.gateway(region));
    }

    /** The newest ones. */
    public List<String> gatewaysToRemove(ClusterState state) {
        return state.gateways(region).stream()
                .skip(gateways)
                .map(NodeRecord::id)
                .toList();
    }

    private static List<String> zones(List<NodeRecord> nodes) {
        return new ArrayList<>(nodes.stream().map(NodeRecord::zone).toList());
    }
}
