package dev.skein.server.config;

import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports what is wrong between the keys of the {@code cluster} part. */
final class ClusterChecks {
    private static final int REGIONS_MAX = 16;
    private static final int NODES_MAX = 256;
    private static final int SEEDS_MAX = 64;

    private final List<String> regions;
    private final List<NodeEntry> nodes;
    private final List<NamespaceSpec> namespaces;
    private final List<String> seeds;
    private final List<String> founders;

    ClusterChecks(ClusterConfig cluster) {
        regions = cluster.regions();
        nodes = cluster.nodes();
        namespaces = cluster.namespaces();
        seeds = cluster.seeds();
        founders = cluster.founders();
    }

    void checkCounts(Section section) {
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

    void checkFounders(Section section) {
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

    void checkRegions(Section section) {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < regions.size(); i++) {
            if (!seen.add(regions.get(i))) {
                String name = section.name(Options.REGIONS) + "[" + i + "]";
                section.problems().add(name, regions.get(i), "each region once");
            }
        }
    }

    void checkNodes(List<Section> sections) {
        Map<NodeId, String> ids = new HashMap<>();
        Map<String, String> addresses = new HashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            NodeEntry node = nodes.get(i);
            Section section = sections.get(i);
            if (!node.id().equals(NodeEntry.NO_ID)) {
                refuseSecond(section, ids, node.id(), Options.FOUNDER_ID);
            }
            if (!node.region().isEmpty() && !regions.contains(node.region())) {
                section.refuse(Options.FOUNDER_REGION, node.region(), "one of " + String.join(", ", regions));
            }
            refuseSecond(section, addresses, node.peer(), Options.FOUNDER_PEER);
            refuseSecond(section, addresses, node.client(), Options.FOUNDER_CLIENT);
        }
    }

    void checkNamespaces(List<Section> sections) {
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
