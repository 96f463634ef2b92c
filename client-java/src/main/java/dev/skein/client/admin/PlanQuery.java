package dev.skein.client.admin;

import java.util.List;
import java.util.stream.Stream;

/**
 * Changes for a dry run; see {@link Admin#plan}. They are made in the order of the components.
 *
 * @param addedNodes storage nodes that join; a region that the cluster does not have is added too
 * @param created new namespaces
 * @param altered changes to namespaces
 * @param removedNodes ids of nodes that are removed
 * @param removedRegions regions that are removed
 * @param homeRegion the new home of namespaces whose home region is removed or lost; empty: the cluster chooses
 * @param lostRegion a region whose loss is forecast after the changes; empty: none
 */
public record PlanQuery(
        List<AddedNode> addedNodes,
        List<NamespaceSpec> created,
        List<NamespaceChange> altered,
        List<String> removedNodes,
        List<String> removedRegions,
        String homeRegion,
        String lostRegion) {

    public PlanQuery {
        addedNodes = List.copyOf(addedNodes);
        created = List.copyOf(created);
        altered = List.copyOf(altered);
        removedNodes = List.copyOf(removedNodes);
        removedRegions = List.copyOf(removedRegions);
    }

    /** No change: the plan is what the balancer has left to start. */
    public static PlanQuery noChange() {
        return new PlanQuery(List.of(), List.of(), List.of(), List.of(), List.of(), "", "");
    }

    /** With one more storage node, whose disk is like the others'. */
    public PlanQuery addingNode(String region, String zone) {
        List<AddedNode> nodes = plus(addedNodes, new AddedNode(region, zone, 0));
        return new PlanQuery(nodes, created, altered, removedNodes, removedRegions, homeRegion, lostRegion);
    }

    /** With one more namespace. */
    public PlanQuery creating(NamespaceSpec spec) {
        return new PlanQuery(
                addedNodes, plus(created, spec), altered, removedNodes, removedRegions, homeRegion, lostRegion);
    }

    /** With one more change to a namespace. */
    public PlanQuery altering(NamespaceChange change) {
        return new PlanQuery(
                addedNodes, created, plus(altered, change), removedNodes, removedRegions, homeRegion, lostRegion);
    }

    /** Without a node. */
    public PlanQuery removingNode(String node) {
        return new PlanQuery(
                addedNodes, created, altered, plus(removedNodes, node), removedRegions, homeRegion, lostRegion);
    }

    /** Without a region. */
    public PlanQuery removingRegion(String region) {
        return new PlanQuery(
                addedNodes, created, altered, removedNodes, plus(removedRegions, region), homeRegion, lostRegion);
    }

    /** With this new home for namespaces whose home region is removed or lost. */
    public PlanQuery withHomeRegion(String region) {
        return new PlanQuery(addedNodes, created, altered, removedNodes, removedRegions, region, lostRegion);
    }

    /** With a forecast for the loss of this region. */
    public PlanQuery losingRegion(String region) {
        return new PlanQuery(addedNodes, created, altered, removedNodes, removedRegions, homeRegion, region);
    }

    private static <T> List<T> plus(List<T> list, T element) {
        return Stream.concat(list.stream(), Stream.of(element)).toList();
    }

    /**
     * A storage node that does not exist yet.
     *
     * @param region its region
     * @param zone its zone
     * @param diskBytes the size of its data volume; 0: that of the smallest disk in its region, or else in the cluster
     */
    public record AddedNode(String region, String zone, long diskBytes) {}
}
