package dev.skein.local.launch;

import dev.skein.core.Checks;
import dev.skein.core.FileTree;
import dev.skein.local.process.ClusterException;
import dev.skein.local.process.Progress;
import dev.skein.local.wan.Place;
import dev.skein.local.wan.WanRemote;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Changes the nodes and regions of a running local cluster, as an operator would. Methods block until the change has
 * happened. A change that the cluster refuses throws a {@link ClusterException} with the cluster's reason.
 */
public final class Scaling {

    /** Processes on one machine. Reached: no node is added. */
    static final int NODES_MAX = 200;

    /** A gateway hands over its sessions for up to a minute before it exits. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(75);

    private final LocalCluster cluster;
    private final ClusterDirectory directory;
    private final Progress progress;
    private final TopologyRequests requests;

    Scaling(LocalCluster cluster, ClusterDirectory directory, Progress progress) {
        this.cluster = cluster;
        this.directory = directory;
        this.progress = progress;
        this.requests = new TopologyRequests(directory, progress);
    }

    /** Makes a region known to the cluster and to the WAN emulator. It has no nodes yet. */
    public void addRegion(String region) throws IOException {
        ClusterPlan.checkRegion(region);
        ClusterState state = cluster.state();
        boolean isNew = !state.regions().contains(region);
        Checks.check(
                !isNew || state.regions().size() < ClusterPlan.REGIONS_MAX,
                "region",
                region,
                "at most " + ClusterPlan.REGIONS_MAX + " regions");
        requests.addRegion(region);
        if (isNew) {
            int port = Layout.freePorts(state, 1);
            try (WanRemote wan = cluster.wan()) {
                wan.add(Place.clients(region, port));
            }
            directory.update(now -> now.withRegion(region, port));
        }
        progress.say("region " + region + " added");
    }

    /** Starts nodes whose files name only seeds, and waits until they are ready. Returns their ids. */
    public List<String> add(List<Position> positions) throws IOException {
        ClusterState state = cluster.state();
        int total = state.nodes().size() + positions.size();
        Checks.check(total <= NODES_MAX, "nodes", total, "at most " + NODES_MAX + " in all regions together");
        for (Position position : positions) {
            checkKnown(position.region());
        }
        List<NodeRecord> added = new ArrayList<>();
        try {
            for (Position position : positions) {
                added.add(register(Layout.joining(cluster.state(), unusedName(position), position)));
            }
            cluster.startNodes(added);
        } catch (IOException | RuntimeException failed) {
            discardUnjoined(added, failed);
            throw failed;
        }
        return added.stream().map(NodeRecord::id).toList();
    }

    /** The log of a removed node stays, so its name is not given out again. */
    private String unusedName(Position position) throws IOException {
        ClusterState state = cluster.state();
        for (int ordinal = 1; ; ordinal++) {
            String name = position.name(ordinal);
            if (state.node(name).isEmpty() && !Files.exists(directory.log(name))) {
                return name;
            }
        }
    }

    private NodeRecord register(NodeRecord node) throws IOException {
        try (WanRemote wan = cluster.wan()) {
            wan.add(Layout.place(node));
        }
        Layout.write(directory.update(now -> now.with(node)), node, directory);
        return node;
    }

    /** A storage node that has joined may hold replicas already, so it stays until it is removed properly. */
    private void discardUnjoined(List<NodeRecord> added, Exception cause) {
        try {
            Set<String> members = cluster.status(false).getNodesList().stream()
                    .map(node -> node.getNode())
                    .collect(Collectors.toSet());
            retire(added.stream()
                    .filter(node -> node.gateway() || !members.contains(node.id()))
                    .map(NodeRecord::id)
                    .toList());
        } catch (IOException | RuntimeException failed) {
            cause.addSuppressed(failed);
        }
    }

    /** Removes a node for good: moves its replicas, stops its process and deletes its data. */
    public void remove(String node, Duration timeout) throws IOException {
        if (!find(node).gateway()) {
            decommission(node, timeout);
        }
        retire(List.of(node));
    }

    /** Waits until the cluster has moved a storage node's replicas and forgotten the node. Its process goes on. */
    public void decommission(String node, Duration timeout) throws IOException {
        requests.removeNode(find(node).id(), timeout);
    }

    /** Waits until the cluster has forgotten a region and its storage nodes. Their processes go on. */
    public void decommissionRegion(String region, Duration timeout) throws IOException {
        requests.removeRegion(region, timeout);
    }

    /** Removes a region with all its nodes. Its clients can still reach the other regions. */
    public void removeRegion(String region, Duration timeout) throws IOException {
        checkKnown(region);
        decommissionRegion(region, timeout);
        retire(cluster.state().nodes().stream()
                .filter(node -> node.region().equals(region))
                .map(NodeRecord::id)
                .toList());
        progress.say("region " + region + " removed");
    }

    /** Stops gateways or decommissioned nodes with SIGTERM, and deletes everything of them but their logs. */
    public void retire(List<String> ids) throws IOException {
        List<NodeRecord> nodes = new ArrayList<>();
        for (String id : ids) {
            nodes.add(find(id));
        }
        new ProcessStopper(progress).terminate(nodes, STOP_TIMEOUT);
        for (String id : ids) {
            unregister(id);
            FileTree.delete(directory.data(id));
            Files.deleteIfExists(directory.config(id));
            progress.say("  " + id + " removed");
        }
        refreshSeeds();
    }

    /** A node that loses its disk finds the cluster only through its seeds, so one of them must still exist. */
    private void refreshSeeds() throws IOException {
        ClusterState state = cluster.state();
        for (NodeRecord node : state.nodes()) {
            if (!state.isUnmovedFounder(node)) {
                Layout.write(state, node, directory);
            }
        }
    }

    private void unregister(String id) throws IOException {
        directory.update(now -> now.without(id));
        try (WanRemote wan = cluster.wan()) {
            wan.remove(id);
        }
    }

    /** Stops a node, and starts it with its data on other ports. Its new file names only seeds. */
    public void changeAddress(String id) throws IOException {
        NodeRecord old = find(id);
        NodeRecord moved = Layout.joining(cluster.state(), id, new Position(old.region(), old.zone(), old.gateway()));
        new ProcessStopper(progress).terminate(List.of(old), STOP_TIMEOUT);
        try (WanRemote wan = cluster.wan()) {
            wan.remove(id);
            wan.add(Layout.place(moved));
        }
        Layout.write(directory.update(now -> now.withNodes(List.of(id), same -> moved)), moved, directory);
        cluster.startNodes(List.of(moved));
    }

    private void checkKnown(String region) throws IOException {
        List<String> known = cluster.state().regions();
        Checks.check(known.contains(region), "region", region, "one of " + String.join(", ", known));
    }

    private NodeRecord find(String id) throws IOException {
        return PlaceName.node(id).in(cluster.state()).get(0);
    }
}
