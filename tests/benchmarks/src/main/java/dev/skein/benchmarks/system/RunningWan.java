package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.wan.WanRemote;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A started cluster with several nodes per region, and the emulator that counts what crosses between regions. */
public final class RunningWan implements RunningTarget {

    /**
     * What nodes have sent to nodes of other regions.
     *
     * @param bytes of TCP payload
     * @param packets at least so many carry these bytes; acknowledgements without data are not counted
     */
    public record Traffic(long bytes, long packets) {

        public Traffic since(Traffic earlier) {
            return new Traffic(bytes - earlier.bytes, packets - earlier.packets);
        }
    }

    private final RunningSkein cluster;
    private final ServerProcess emulator;
    private final ClusterState state;
    private final WanRemote control;
    private final Map<String, String> regionOfNode;

    RunningWan(RunningSkein cluster, ServerProcess emulator, ClusterState state) {
        this.cluster = cluster;
        this.emulator = emulator;
        this.state = state;
        this.control = new WanRemote(state.controlPort());
        this.regionOfNode = state.nodes().stream().collect(Collectors.toMap(NodeRecord::id, NodeRecord::region));
    }

    /** All but the home region. */
    public List<String> remoteRegions() {
        return state.regions().subList(1, state.regions().size());
    }

    /** A client of the region's first node, without any distance to it. */
    public TargetClient connectIn(String region, int inFlightMax) {
        NodeRecord first = state.nodes().stream()
                .filter(node -> node.region().equals(region))
                .findFirst()
                .orElseThrow();
        return cluster.connectTo(first.client(), inFlightMax);
    }

    /** Since the start. */
    public Traffic traffic() throws IOException {
        return betweenRegions(control.paths().get("paths"), regionOfNode);
    }

    static Traffic betweenRegions(JsonNode paths, Map<String, String> regionOfNode) {
        long bytes = 0;
        long packets = 0;
        for (JsonNode path : paths) {
            String from = regionOfNode.get(path.get("from").asString());
            String to = regionOfNode.get(path.get("to").asString());
            if (from != null && to != null && !from.equals(to)) {
                bytes += path.get("bytes").asLong();
                packets += path.get("packets").asLong();
            }
        }
        return new Traffic(bytes, packets);
    }

    @Override
    public List<ServerProcess> servers() {
        return cluster.servers();
    }

    @Override
    public TargetClient connect(Aim aim, int inFlightMax) {
        return connectIn(home(), inFlightMax);
    }

    @Override
    public ServerProcess leaderOf(String channel) throws IOException {
        return cluster.leaderOf(channel);
    }

    /** Also waits until every shard is led in the home region. */
    @Override
    public void awaitWhole() throws IOException {
        cluster.awaitLeaders(node -> home().equals(regionOfNode.get(node)));
    }

    private String home() {
        return state.regions().get(0);
    }

    @Override
    public void close() {
        cluster.close();
        emulator.stop();
    }
}
