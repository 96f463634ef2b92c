package dev.skein.server.config;

import dev.skein.core.ChannelName;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The cluster part. As read from a file, it may only say how to find the cluster. A running node has the part with
 * which the cluster was founded instead, which is the same on every node: see {@link Founding}. The present nodes and
 * regions are in the control state.
 *
 * @param name the cluster's name
 * @param regions in order of preference; the first is the default home region
 * @param timing how patient Raft is
 * @param nodes founding members
 * @param namespaces created when the cluster first starts
 * @param seeds peer addresses at which this node looks for the cluster
 * @param founders ids of the nodes that found the cluster, if {@code nodes} does not describe them
 * @param foundingHash the hash that the cluster was founded with; empty: it follows from this part
 */
public record ClusterConfig(
        String name,
        List<String> regions,
        Timing timing,
        List<NodeEntry> nodes,
        List<NamespaceSpec> namespaces,
        List<String> seeds,
        List<String> founders,
        Optional<String> foundingHash) {

    private static final int REGIONS_MAX = 16;
    private static final int NODES_MAX = 256;
    private static final int SEEDS_MAX = 64;

    public ClusterConfig {
        regions = List.copyOf(regions);
        nodes = List.copyOf(nodes);
        namespaces = List.copyOf(namespaces);
        seeds = List.copyOf(seeds);
        founders = List.copyOf(founders);
    }

    static ClusterConfig read(Section section) {
        String name = section.get(Options.NAME);
        List<String> seeds = optionalTexts(section, Options.SEEDS);
        List<String> founders = optionalTexts(section, Options.FOUNDERS);
        List<String> regions = optionalTexts(section, Options.REGIONS);
        boolean founds = section.has(Options.NODES) || !founders.isEmpty();
        Timing timing = section.has(Options.TIMING) || founds ? Timing.read(section) : Timing.Preset.AUTO.timing;
        List<Section> nodes = section.sections(Options.NODES);
        List<Section> namespaces = section.has(Options.NAMESPACES) || founds ? namespaces(section) : List.of();
        Function<Section, NamespaceSpec> namespace = each -> NamespaceKeys.read(each, regions);
        ClusterConfig cluster = new ClusterConfig(
                name,
                regions,
                timing,
                nodes.stream().map(NodeEntry::read).toList(),
                namespaces.stream().map(namespace).toList(),
                seeds,
                founders,
                Optional.empty());
        cluster.checkCounts(section);
        cluster.checkFounders(section);
        cluster.checkRegions(section);
        cluster.checkNodes(nodes);
        cluster.checkNamespaces(namespaces);
        return cluster;
    }

    private static List<String> optionalTexts(Section section, Option<String> option) {
        return section.has(option) ? section.texts(option) : List.of();
    }

    private static List<Section> namespaces(Section section) {
        Option<String> list = Options.NAMESPACES;
        section.print(list, "[]");
        return section.has(list)
                ? section.sections(list)
                : section.sectionsOf(list, NamespaceKeys.NAMESPACE, ChannelName.DEFAULT_NAMESPACE);
    }

    /** The founding member of that id. */
    public Optional<NodeEntry> node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** The seeds, and the peer addresses of the founding members. */
    public List<String> contacts() {
        return Stream.concat(seeds.stream(), nodes.stream().map(NodeEntry::peer))
                .distinct()
                .toList();
    }

    /** Identity of the cluster: SHA-256, in hex, over the founding values with defaults filled in. */
    public String hash() {
        return foundingHash.orElseGet(() -> ClusterHash.of(this));
    }

    /** Name of the cluster with enough of the hash to tell two clusters of one name apart. */
    public String id() {
        return id(name, hash());
    }

    /** The id of the cluster with that name and hash. */
    public static String id(String name, String hash) {
        return name + "-" + hash.substring(0, Math.min(12, hash.length()));
    }

    private void checkCounts(Section section) {
        boolean onlyJoins = !seeds.isEmpty() && nodes.isEmpty() && founders.isEmpty() && namespaces.isEmpty();
        if ((regions.isEmpty() && !onlyJoins) || regions.size() > REGIONS_MAX) {
            section.refuse(Options.REGIONS, regions.size() + " regions", "1 to " + REGIONS_MAX + " regions");
        }
        if ((nodes.isEmpty() && seeds.isEmpty() && founders.isEmpty()) || nodes.size() > NODES_MAX) {
            String expected = "1 to " + NODES_MAX + " founding nodes, or cluster.seeds";
            section.refuse(Options.NODES, nodes.size() + " nodes", expected);
        }
        if (seeds.size() > SEEDS_MAX) {
            section.refuse(Options.SEEDS, seeds.size() + " seeds", "at most " + SEEDS_MAX);
        }
        if (namespaces.size() > Limits.NAMESPACES_MAX) {
            section.refuse(Options.NAMESPACES, namespaces.size(), "at most " + Limits.NAMESPACES_MAX + " namespaces");
        }
    }

    private void checkFounders(Section section) {
        if (founders.isEmpty()) {
            return;
        }
        if (!nodes.isEmpty()) {
            section.refuse(Options.FOUNDERS, "present", "either cluster.founders or cluster.nodes");
        } else if (seeds.isEmpty()) {
            section.refuse(Options.SEEDS, "missing", "at least the peer address of " + founders.get(0));
        }
        if (founders.size() > NODES_MAX || Set.copyOf(founders).size() < founders.size()) {
            section.refuse(Options.FOUNDERS, founders.size() + " ids", "at most " + NODES_MAX + ", each once");
        }
    }

    private void checkRegions(Section section) {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < regions.size(); i++) {
            if (!seen.add(regions.get(i))) {
                String name = section.name(Options.REGIONS) + "[" + i + "]";
                section.problems().add(name, regions.get(i), "each region once");
            }
        }
    }

    private void checkNodes(List<Section> sections) {
        Map<NodeId, String> ids = new HashMap<>();
        Map<String, String> addresses = new HashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            NodeEntry node = nodes.get(i);
            Section section = sections.get(i);
            if (node.id() != NodeEntry.NO_ID) {
                refuseSecond(section, ids, node.id(), Options.FOUNDER_ID);
            }
            if (!node.region().isEmpty() && !regions.contains(node.region())) {
                section.refuse(Options.FOUNDER_REGION, node.region(), "one of " + String.join(", ", regions));
            }
            refuseSecond(section, addresses, node.peer(), Options.FOUNDER_PEER);
            refuseSecond(section, addresses, node.client(), Options.FOUNDER_CLIENT);
        }
    }

    private void checkNamespaces(List<Section> sections) {
        Map<String, String> names = new HashMap<>();
        long regionsWithNodes = nodes.isEmpty()
                ? Math.min(regions.size(), founders.isEmpty() ? REGIONS_MAX : founders.size())
                : nodes.stream().map(NodeEntry::region).distinct().count();
        for (int i = 0; i < namespaces.size(); i++) {
            NamespaceSpec namespace = namespaces.get(i);
            refuseSecond(sections.get(i), names, namespace.getName(), NamespaceKeys.NAMESPACE);
            long usable = namespace.getRegionsList().isEmpty()
                    ? regionsWithNodes
                    : Math.min(regionsWithNodes, namespace.getRegionsList().size());
            if (namespace.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_REGION && usable < 3) {
                String expected = "nodes in at least 3 regions, have " + usable;
                sections.get(i).refuse(NamespaceKeys.SURVIVAL_GOAL, "region", expected);
            }
        }
    }

    private static <K> void refuseSecond(Section section, Map<K, String> seen, K value, Option<?> option) {
        String first = value.toString().isEmpty() ? null : seen.putIfAbsent(value, section.name(option));
        if (first != null) {
            section.refuse(option, value, "each once, also at " + first);
        }
    }
}
