package dev.skein.server.config;

import dev.skein.core.text.Printable;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Turns YAML into mappings, lists, nulls and strings, with aliases and merge keys resolved. A scalar stays the text
 * that was written: the key that reads it decides its type, so YAML 1.1 never turns {@code no} into false or {@code
 * 010} into 8.
 */
final class YamlTree {

    /** Counted after aliases are expanded, which bounds the work that a small file can cause. */
    private static final int VALUES_MAX = 200_000;

    private static final Set<Tag> TAGS =
            Set.of(Tag.MAP, Tag.SEQ, Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP);

    private final YamlSource source;
    private int values;

    private YamlTree(YamlSource source) {
        this.source = source;
    }

    /** @throws ConfigException with the place and the cause */
    static JsonNode parse(String yaml, String name) {
        YamlSource source = new YamlSource(yaml, name);
        try {
            return new YamlTree(source).document();
        } catch (YAMLException malformed) {
            throw source.explain(malformed);
        } catch (NumberFormatException badEscape) {
            // The parser does not wrap an overflow in an escape sequence or a directive.
            throw source.refuse("an escape sequence or a directive has a number that is out of range");
        }
    }

    private JsonNode document() {
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(YamlSource.DEPTH_MAX);
        options.setMaxAliasesForCollections(VALUES_MAX);
        options.setTagInspector(tag -> true); // Nothing is constructed from a tag, and convert() refuses unknown ones.
        JsonNode tree = MissingNode.getInstance();
        for (Node document : new Yaml(options).composeAll(new StringReader(source.text()))) {
            JsonNode value = convert(document, 0);
            if (!value.isNull() && !tree.isMissingNode()) {
                throw source.refuse(document.getStartMark(), "a second YAML document (expected: one; remove the ---)");
            }
            tree = value.isNull() ? tree : value;
        }
        if (tree.isMissingNode()) {
            throw source.refuse("the file is empty (expected: the mappings cluster and node)");
        }
        return tree;
    }

    private JsonNode convert(Node node, int depth) {
        if (depth > YamlSource.DEPTH_MAX) {
            throw source.refuse(node.getStartMark(), YamlSource.TOO_DEEP);
        }
        if (++values > VALUES_MAX) {
            throw source.refuse("too many values (expected: at most " + VALUES_MAX + ", with aliases expanded)");
        }
        if (!TAGS.contains(node.getTag())) {
            // The tag is not shown: it may be a secret that starts with an exclamation mark.
            throw source.refuse(
                    node.getStartMark(), "an unsupported YAML tag (expected: ${NAME}, or quotes around a leading !)");
        }
        if (node instanceof ScalarNode scalar) {
            return scalar.getTag().equals(Tag.NULL) ? NullNode.getInstance() : StringNode.valueOf(scalar.getValue());
        }
        if (node instanceof SequenceNode sequence) {
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            sequence.getValue().forEach(item -> list.add(convert(item, depth + 1)));
            return list;
        }
        return mapping((MappingNode) node, depth);
    }

    private ObjectNode mapping(MappingNode node, int depth) {
        ObjectNode mapping = JsonNodeFactory.instance.objectNode();
        Map<String, Node> seen = new HashMap<>();
        for (NodeTuple entry : node.getValue()) {
            if (!(entry.getKeyNode() instanceof ScalarNode key)) {
                throw source.refuse(
                        entry.getKeyNode().getStartMark(),
                        "a key is a list or a mapping (expected: a name; is this a template that was not rendered?)");
            }
            if (key.getValue().indexOf('\u00a0') >= 0) {
                throw source.refuse(key.getStartMark(), YamlSource.NO_BREAK);
            }
            Node first = seen.put(key.getValue(), key);
            if (first != null) {
                throw source.refuse(
                        key.getStartMark(),
                        "duplicate key " + Printable.excerpt(key.getValue()) + " (first set on line "
                                + (first.getStartMark().getLine() + 1) + ")");
            }
            JsonNode value = convert(entry.getValueNode(), depth + 1);
            if (key.getTag().equals(Tag.MERGE)) {
                merge(mapping, value, key);
            } else {
                mapping.set(key.getValue(), value);
            }
        }
        return mapping;
    }

    /** A mapping's own keys win over merged ones, and an earlier merged mapping wins over a later one. */
    private void merge(ObjectNode into, JsonNode value, Node key) {
        Iterable<JsonNode> mappings = value.isArray() ? value : List.of(value);
        for (JsonNode merged : mappings) {
            if (!merged.isObject()) {
                throw source.refuse(key.getStartMark(), "<<: not a mapping (expected: an alias such as *defaults)");
            }
            merged.properties().forEach(entry -> into.putIfAbsent(entry.getKey(), entry.getValue()));
        }
    }
}
