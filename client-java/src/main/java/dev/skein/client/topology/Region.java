package dev.skein.client.topology;

import java.util.List;

/**
 * A region of the cluster.
 *
 * @param name its name
 * @param nodes its storage nodes
 * @param zones the zones of these nodes
 * @param homeOf the namespaces whose home it is
 * @param replicas shard replicas that are placed on its nodes
 * @param leaving whether it is being removed
 */
public record Region(
        String name, List<String> nodes, List<String> zones, List<String> homeOf, int replicas, boolean leaving) {

    /** Copies the lists. */
    public Region {
        nodes = List.copyOf(nodes);
        zones = List.copyOf(zones);
        homeOf = List.copyOf(homeOf);
    }
}
