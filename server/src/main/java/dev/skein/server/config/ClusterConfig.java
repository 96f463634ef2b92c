package dev.skein.server.config;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import java.util.List;
import java.util.Optional;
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

    public ClusterConfig {
        regions = List.copyOf(regions);
        nodes = List.copyOf(nodes);
        namespaces = List.copyOf(namespaces);
        seeds = List.copyOf(seeds);
        founders = List.copyOf(founders);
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
        return foundingHash.orElseGet(() -> ClusterHash.of(canonical()));
    }

    String canonical() {
        return ClusterHash.canonical(name, regions, timing, nodes, namespaces);
    }

    /** Name of the cluster with enough of the hash to tell two clusters of one name apart. */
    public String id() {
        return id(name, hash());
    }

    /** The id of the cluster with that name and hash. */
    public static String id(String name, String hash) {
        return name + "-" + hash.substring(0, Math.min(12, hash.length()));
    }
}
