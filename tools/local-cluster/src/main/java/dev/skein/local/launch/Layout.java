package dev.skein.local.launch;

import dev.skein.local.process.OwnedProcess;
import dev.skein.local.process.Ports;
import dev.skein.local.wan.Place;
import dev.skein.local.wan.PlaceKind;
import dev.skein.local.wan.WanPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** From a plan to addresses and files. */
public final class Layout {

    /** Peer, client, metrics, edge, proxy. */
    private static final int PORTS_A_NODE = 5;

    private Layout() {}

    /** Gives every node and every region's clients their ports. */
    public static ClusterState assign(ClusterPlan plan, RandomGenerator random) throws IOException {
        int size = ports(plan);
        int base = plan.basePort();
        if (base == 0) {
            base = Ports.freeBlock(size, random);
        } else {
            Ports.checkFree(base, size);
        }
        int port = base + 1;
        Map<String, Integer> clients = new LinkedHashMap<>();
        for (String region : plan.regions()) {
            clients.put(region, port++);
        }
        List<NodeRecord> nodes = nodes(plan, port);
        return new ClusterState(plan, OwnedProcess.NONE, base, clients, nodes, List.of(), nodes, plan.regions());
    }

    /** How many it takes, in a row. */
    public static int ports(ClusterPlan plan) {
        return plan.regions().size() * (plan.zones() * PORTS_A_NODE + 1) + 1;
    }

    private static List<NodeRecord> nodes(ClusterPlan plan, int firstPort) {
        List<NodeRecord> nodes = new ArrayList<>();
        int port = firstPort;
        for (String region : plan.regions()) {
            for (int index = 0; index < plan.zones(); index++) {
                Position position = new Position(region, ClusterPlan.zoneName(index), false);
                nodes.add(node(plan, ClusterPlan.node(region, index), position, port));
                port += PORTS_A_NODE;
            }
        }
        return nodes;
    }

    /** A node that is to join, on free ports. Add it with {@link ClusterState#with} before writing its file. */
    public static NodeRecord joining(ClusterState state, String id, Position position) throws IOException {
        return node(state.plan(), id, position, freePorts(state, PORTS_A_NODE));
    }

    /** The first port of a block that is neither open now nor reserved for a stopped node. */
    static int freePorts(ClusterState state, int size) throws IOException {
        while (true) {
            int first = Ports.freeBlock(size, new Random());
            boolean isReserved = state.nodes().stream()
                    .anyMatch(node -> first <= node.proxyPort() && node.proxyPort() - PORTS_A_NODE + 1 < first + size);
            if (!isReserved) {
                return first;
            }
        }
    }

    private static NodeRecord node(ClusterPlan plan, String id, Position position, int port) {
        String host = plan.launch().lodging(id).host() + ":";
        return new NodeRecord(
                id,
                position.region(),
                position.zone(),
                host + port,
                host + (port + 1),
                host + (port + 2),
                host + (port + 3),
                port + 4,
                OwnedProcess.NONE,
                false,
                false,
                position.gateway());
    }

    /** Writes every node's configuration and the emulator's plan. */
    public static void write(ClusterState state, ClusterDirectory directory) throws IOException {
        for (NodeRecord node : state.nodes()) {
            write(state, node, directory);
        }
        try {
            JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writeValue(directory.wanPlan().toFile(), wanPlan(state));
        } catch (JacksonIOException failed) {
            throw failed.getCause();
        }
    }

    /** Writes one node's configuration. A founder's describes the first cluster; any other has only seeds. */
    public static void write(ClusterState state, NodeRecord node, ClusterDirectory directory) throws IOException {
        boolean isFounder = state.isUnmovedFounder(node);
        Map<String, Object> nodePart = nodePart(state, node, directory);
        if (!isFounder) {
            nodePart.putAll(member(node));
        }
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("cluster", isFounder ? clusterPart(state) : seedsPart(state, node));
        config.put("node", nodePart);
        try {
            new YAMLMapper().writeValue(directory.config(node.id()).toFile(), config);
        } catch (JacksonIOException failed) {
            throw failed.getCause();
        }
    }

    private static Map<String, Object> seedsPart(ClusterState state, NodeRecord node) {
        Map<String, Object> cluster = new LinkedHashMap<>();
        cluster.put("name", state.plan().name());
        cluster.put(
                "seeds",
                state.storageNodes().stream()
                        .filter(other -> !other.id().equals(node.id()))
                        .map(NodeRecord::peer)
                        .toList());
        return cluster;
    }

    private static Map<String, Object> clusterPart(ClusterState state) {
        ClusterPlan plan = state.plan();
        Map<String, Object> cluster = new LinkedHashMap<>();
        cluster.put("name", plan.name());
        cluster.put("regions", plan.regions());
        if (!plan.measuredTiming()) {
            cluster.put("timing", plan.wan().equals("none") ? "lan" : plan.wan());
        }
        cluster.put("nodes", state.founders().stream().map(Layout::member).toList());
        cluster.put(
                "namespaces",
                plan.namespaces().stream().map(NamespacePlan::toConfig).toList());
        return cluster;
    }

    private static Map<String, Object> member(NodeRecord node) {
        Map<String, Object> member = new LinkedHashMap<>();
        member.put("id", node.id());
        member.put("region", node.region());
        member.put("zone", node.zone());
        member.put("peer", node.peer());
        member.put("client", node.client());
        return member;
    }

    private static Map<String, Object> nodePart(ClusterState state, NodeRecord node, ClusterDirectory directory) {
        Map<String, Object> part = new LinkedHashMap<>();
        part.put("id", node.id());
        part.put("transport", "plaintext");
        if (node.gateway()) {
            part.put("role", "gateway");
        } else {
            part.put("dataDirectory", directory.data(node.id()).toString());
        }
        part.put("metrics", node.metrics());
        if (node.edge() != null) {
            // The console of one node opens a chat at another.
            part.put(
                    "edge",
                    Map.of("listen", node.edge(), "origins", List.of("http://127.0.0.1:*", "http://localhost:*")));
        }
        state.plan().launch().nodeSettings().forEach((key, value) -> part.merge(key, value, Layout::overlay));
        return part;
    }

    /** Settings for {@code edge} keep each node's own address. */
    private static Object overlay(Object standard, Object given) {
        if (standard instanceof Map<?, ?> keys && given instanceof Map<?, ?> more) {
            Map<Object, Object> all = new LinkedHashMap<>(keys);
            all.putAll(more);
            return all;
        }
        return given;
    }

    private static WanPlan wanPlan(ClusterState state) {
        List<Place> places = new ArrayList<>();
        state.nodes().forEach(node -> places.add(place(node)));
        state.clientProxies().forEach((region, port) -> places.add(Place.clients(region, port)));
        return new WanPlan(state.regions(), state.plan().wan(), null, 0, 1, places);
    }

    static Place place(NodeRecord node) {
        List<String> addresses = Stream.of(node.peer(), node.client(), node.edge())
                .filter(Objects::nonNull)
                .toList();
        return new Place(node.id(), PlaceKind.NODE, node.region(), node.zone(), addresses, node.proxyPort());
    }
}
