package dev.skein.local.command;

import java.util.Map;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.resolver.Resolver;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Types the plain scalars of {@code --node-config} by the rules of YAML 1.1: {@code 010} is 8, {@code 089} is text and
 * {@code ~} is null. No schema of YAML 1.2 does all three. Jackson leaves {@code yes} and {@code off} as text, which a
 * node accepts for a flag.
 */
final class Yaml11Schema extends JsonSchema {

    private static final Resolver RESOLVER = new Resolver();

    /** Jackson compares tags by identity. */
    private static final Map<String, Tag> TAGS = Map.of(
            Tag.INT.getValue(), Tag.INT,
            Tag.FLOAT.getValue(), Tag.FLOAT,
            Tag.BOOL.getValue(), Tag.BOOL,
            Tag.NULL.getValue(), Tag.NULL);

    private Yaml11Schema() {}

    /** A mapper that reads the first document of a file with this schema. Of two equal keys, the last one wins. */
    static YAMLMapper mapper() {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new Yaml11Schema())
                .setAllowDuplicateKeys(true)
                .build();
        return YAMLMapper.builder(YAMLFactory.builder().loadSettings(settings).build())
                .configureForJackson2()
                .build();
    }

    @Override
    public ScalarResolver getScalarResolver() {
        return (text, plain) ->
                TAGS.getOrDefault(RESOLVER.resolve(NodeId.scalar, text, plain).getValue(), Tag.STR);
    }
}
