package dev.skein.local.launch;

import dev.skein.core.Checks;
import dev.skein.local.process.OwnedProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What runs, as the state file keeps it.
 *
 * @param emulator the WAN emulator's process
 * @param controlPort of the emulator
 * @param clientProxies port by region, through which that region's clients reach the nodes
 * @param partitions selectors that are cut off from everything else
 * @param founders the founding nodes at their first addresses, also those that have left
 * @param regions every region that ever had a node, oldest first; the order chooses the emulated distances
 */
public record ClusterState(
        ClusterPlan plan,
        OwnedProcess emulator,
        int controlPort,
        Map<String, Integer> clientProxies,
        List<NodeRecord> nodes,
        List<String> partitions,
        List<NodeRecord> founders,
        List<String> regions) {

    public ClusterState {
        clientProxies = Map.copyOf(clientProxies);
        nodes = List.copyOf(nodes);
        partitions = List.copyOf(partitions);
        // State files of earlier releases have neither.
        founders = founders == null ? nodes : List.copyOf(founders);
        regions = regions == null ? plan.regions() : List.copyOf(regions);
    }

    ClusterState withPlan(ClusterPlan plan) {
        return new ClusterState(plan, emulator, controlPort, clientProxies, nodes, partitions, founders, regions);
    }

    ClusterState withEmulator(OwnedProcess emulator, int controlPort) {
        return new ClusterState(plan, emulator, controlPort, clientProxies, nodes, List.of(), founders, regions);
    }

    ClusterState withPartitions(List<String> partitions) {
        return new ClusterState(plan, emulator, controlPort, clientProxies, nodes, partitions, founders, regions);
    }

    /** Changes the nodes whose ids are listed. */
    ClusterState withNodes(List<String> ids, UnaryOperator<NodeRecord> change) {
        List<NodeRecord> changed = nodes.stream()
                .map(node -> ids.contains(node.id()) ? change.apply(node) : node)
                .toList();
        return withNodes(changed);
    }

    private ClusterState withNodes(List<NodeRecord> nodes) {
        return new ClusterState(plan, emulator, controlPort, clientProxies, nodes, partitions, founders, regions);
    }

    /** Adds a node. */
    public ClusterState with(NodeRecord node) {
        Checks.check(node(node.id()).isEmpty(), "node", node.id(), "a name that is not taken");
        return withNodes(Stream.concat(nodes.stream(), Stream.of(node)).toList());
    }

    ClusterState without(String id) {
        return withNodes(nodes.stream().filter(node -> !node.id().equals(id)).toList())
                .withPartitions(
                        partitions.stream().filter(cut -> !cut.equals(id)).toList());
    }

    ClusterState withRegion(String region, int clientProxy) {
        Map<String, Integer> proxies = new HashMap<>(clientProxies);
        proxies.put(region, clientProxy);
        List<String> more = Stream.concat(regions.stream(), Stream.of(region)).toList();
        return new ClusterState(plan, emulator, controlPort, proxies, nodes, partitions, founders, more);
    }

    public Optional<NodeRecord> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** The nodes that hold replicas. */
    public List<NodeRecord> storageNodes() {
        return nodes.stream().filter(node -> !node.gateway()).toList();
    }

    /** A region's storage nodes, oldest first. */
    public List<NodeRecord> storageNodes(String region) {
        return storageNodes().stream()
                .filter(node -> node.region().equals(region))
                .toList();
    }

    /** A region's gateways, oldest first. */
    public List<NodeRecord> gateways(String region) {
        return nodes.stream()
                .filter(node -> node.gateway() && node.region().equals(region))
                .toList();
    }

    /** The regions that have a node now. */
    public List<String> regionsWithNodes() {
        return regions.stream()
                .filter(region -> nodes.stream().anyMatch(node -> node.region().equals(region)))
                .toList();
    }

    /** Whether the node founded the cluster and still has the address that it had then. */
    boolean isUnmovedFounder(NodeRecord node) {
        return founders.stream()
                .anyMatch(founder ->
                        founder.id().equals(node.id()) && founder.peer().equals(node.peer()));
    }

    /** Whether any of its processes is alive. */
    public boolean isRunning() {
        return emulator.isAlive() || nodes.stream().anyMatch(NodeRecord::isAlive);
    }

    /** Whether a node is cut off by a partition of itself, its zone or its region. */
    public boolean isPartitioned(NodeRecord node) {
        return partitions.contains(node.id())
                || partitions.contains(node.zonePath())
                || partitions.contains(node.region());
    }
}
