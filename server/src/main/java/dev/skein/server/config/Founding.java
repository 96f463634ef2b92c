package dev.skein.server.config;

import dev.skein.core.text.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The cluster part with which a cluster was founded. Every node needs the same one, because the control log is replayed
 * on top of it. Nodes pass it to each other and store it, so their own files need not describe it.
 *
 * <p>The hash is carried, not computed again, so that a release can read the text of a later one with more keys.
 *
 * @param hash the cluster's hash, in hex
 * @param text the cluster part as one line of YAML, with all defaults filled in
 */
public record Founding(String hash, String text) {

    private static final List<Option<?>> KEYS =
            List.of(Options.NAME, Options.REGIONS, Options.TIMING, Options.NODES, Options.NAMESPACES);

    /** The founding that a file with {@code cluster.nodes} describes. */
    public static Founding of(SkeinConfig config) {
        return new Founding(config.cluster().hash(), mapping(KEYS, clusterValues(config)));
    }

    /** The founding of a file with {@code cluster.founders}, once they have said where they are. */
    public static Founding of(SkeinConfig config, List<NodeEntry> founders, String hash) {
        Map<Object, Object> values = new HashMap<>(clusterValues(config));
        values.put(Options.NODES.key, founders.stream().map(Founding::values).toList());
        return new Founding(hash, mapping(KEYS, values));
    }

    /**
     * Reads the text.
     *
     * @throws ConfigException if it is not a valid founding
     */
    public ClusterConfig cluster() {
        Problems problems = new Problems();
        JsonNode tree = YamlTree.parse("cluster: " + text, "the founding configuration");
        Section root = Section.root(tree, problems, new Variables(Map.of()));
        ClusterConfig read = ClusterReader.read(root.section(Options.CLUSTER));
        if (!hash.matches("[0-9a-f]{64}")) {
            problems.add("hash", Printable.excerpt(hash), "64 hexadecimal digits");
        }
        if (read.nodes().isEmpty()) {
            problems.add("cluster.nodes", "missing", "the founding nodes");
        }
        problems.refuseIfAny();
        return with(read, read.timing(), List.of());
    }

    /** The configuration with this cluster part. The file keeps its seeds, and its timing if it has any. */
    public SkeinConfig applyTo(SkeinConfig file) {
        ClusterConfig founded = cluster();
        boolean ownTiming = clusterValues(file).containsKey(Options.TIMING.key);
        Timing timing = ownTiming ? file.cluster().timing() : founded.timing();
        return new SkeinConfig(with(founded, timing, file.cluster().seeds()), file.node(), file.effective());
    }

    private ClusterConfig with(ClusterConfig cluster, Timing timing, List<String> seeds) {
        return new ClusterConfig(
                cluster.name(),
                cluster.regions(),
                timing,
                cluster.nodes(),
                cluster.namespaces(),
                seeds,
                List.of(),
                Optional.of(hash));
    }

    private static Map<?, ?> clusterValues(SkeinConfig config) {
        return config.effective().get(Options.CLUSTER.key) instanceof Map<?, ?> values ? values : Map.of();
    }

    private static Map<String, String> values(NodeEntry node) {
        return Map.of(
                Options.FOUNDER_ID.key, YamlText.quote(node.id().value()),
                Options.FOUNDER_REGION.key, YamlText.quote(node.region()),
                Options.FOUNDER_ZONE.key, YamlText.quote(node.zone()),
                Options.FOUNDER_PEER.key, YamlText.quote(node.peer()),
                Options.FOUNDER_CLIENT.key, YamlText.quote(node.client()));
    }

    private static String mapping(List<Option<?>> options, Map<?, ?> values) {
        return options.stream()
                .flatMap(
                        option -> Optional.ofNullable(values.get(option.key))
                                .map(value -> option.key + ": " + value(option, value))
                                .stream())
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String value(Option<?> option, Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> value(option, item)).collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof Map<?, ?> values ? mapping(option.children, values) : value.toString();
    }
}
