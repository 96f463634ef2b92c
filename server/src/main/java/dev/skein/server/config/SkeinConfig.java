package dev.skein.server.config;

import dev.skein.core.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A whole, valid configuration. There is no other way to get one than to read it, so that every value has been checked.
 *
 * @param cluster the same on every node
 * @param node this node's own
 * @param effective the values of both as {@link ConfigPrinter} writes them, by key and without secrets
 */
public record SkeinConfig(ClusterConfig cluster, NodeConfig node, Map<String, ?> effective) {

    /**
     * Reads a file.
     *
     * @throws ConfigException with everything that is wrong with it
     */
    public static SkeinConfig read(Path file) {
        try {
            return parse(TextFiles.read(file, YamlSource.BYTES_MAX), file.toString());
        } catch (IOException unreadable) {
            throw new ConfigException(List.of(String.valueOf(unreadable.getMessage())));
        }
    }

    /**
     * Reads a text.
     *
     * @param source what to call the text in messages about its syntax
     * @throws ConfigException with everything that is wrong with it
     */
    public static SkeinConfig parse(String yaml, String source) {
        return parse(yaml, source, System.getenv());
    }

    /** Reads a text whose variables come from the given environment. */
    static SkeinConfig parse(String yaml, String source, Map<String, String> environment) {
        Problems problems = new Problems();
        Section root = Section.root(YamlTree.parse(yaml, source), problems, new Variables(environment));
        ClusterConfig cluster = ClusterReader.read(root.section(Options.CLUSTER));
        NodeConfig node = NodeReader.read(root.section(Options.NODE), cluster);
        root.refuseUnknownKeys();
        problems.refuseIfAny();
        return new SkeinConfig(cluster, node, root.effective());
    }
}
