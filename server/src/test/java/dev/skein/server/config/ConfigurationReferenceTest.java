package dev.skein.server.config;

import static dev.skein.core.testing.ReferencePage.escape;
import static dev.skein.core.testing.ReferencePage.item;
import static dev.skein.core.testing.ReferencePage.wrap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.core.testing.ReferencePage;
import dev.skein.core.text.Durations;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/configuration.md} from the option table. */
class ConfigurationReferenceTest {

    private static final List<Option<?>> PARTS = List.of(Options.CLUSTER, Options.NODE);

    private final Map<String, String> texts = new HashMap<>();

    @Test
    void thePageIsCurrent() throws IOException {
        PARTS.forEach(part -> mapping(part.key, part));
        texts.put("presets", presets());
        new ReferencePage("configuration").check(texts);
    }

    @Test
    void theReaderReadsEveryKeyOfTheTable() {
        Set<String> unread = new TreeSet<>();
        PARTS.forEach(part -> keys(part.key, part, unread));
        removeRead("", SkeinConfig.parse(ConfigText.RICHEST, "rich.yaml").effective(), unread);

        assertEquals(Set.of("cluster.timing.preset"), unread, "only the preset is replaced by its values");
    }

    private static void keys(String path, Option<?> option, Set<String> all) {
        all.add(path);
        if (!option.equals(Options.TOKENS)) {
            option.children.forEach(child -> keys(path + "." + child.key, child, all));
        }
    }

    private static void removeRead(String prefix, Object value, Set<String> unread) {
        if (value instanceof List<?> items) {
            items.forEach(each -> removeRead(prefix, each, unread));
        } else if (value instanceof Map<?, ?> mapping) {
            mapping.forEach((key, child) -> {
                unread.remove(prefix + key);
                removeRead(prefix + key + ".", child, unread);
            });
        }
    }

    /** One section for the mapping with its plain keys, and one for each mapping below it. */
    private void mapping(String path, Option<?> mapping) {
        String name = path + (mapping.list ? "[]" : "");
        StringBuilder out = new StringBuilder(PARTS.contains(mapping) ? "## `" : "### `").append(name + "`\n\n");
        out.append(wrap("", description(mapping) + (mapping.list ? " A list of mappings." : "") + standing(mapping)));
        if (mapping.equals(Options.ISSUERS)) {
            out.append("Each has the keys of [`node.access.tokens`](#nodeaccesstokens).");
        } else {
            for (Option<?> child : mapping.children) {
                if (child.children.isEmpty()) {
                    out.append('\n').append(key(child));
                } else {
                    mapping(name + "." + child.key, child);
                }
            }
        }
        texts.put(name, out.toString());
    }

    private static String key(Option<?> option) {
        String alias = option.alias.isEmpty() ? "" : " (alias `" + option.alias + "`)";
        String values = (option.list ? "a list, each " : "") + escape(option.values);
        String standing = standing(option).isEmpty() ? " Optional." : standing(option);
        return item("**`" + option.key + "`**" + alias + ": " + values + "." + standing) + "\n"
                + wrap("  ", description(option));
    }

    private static String standing(Option<?> option) {
        if (option.required || option.defaultText.isEmpty()) {
            return option.required ? " Required." : "";
        }
        boolean literal = !option.defaultText.matches(".*[ `].*");
        return " Default: " + (literal ? "`" + option.defaultText.replace("\"", "") + "`" : option.defaultText) + ".";
    }

    /** The words that a key accepts are set as code. */
    private static String description(Option<?> option) {
        assertFalse(option.description.isEmpty(), option.key + " has no description");
        String words = option.values.replace("one of ", "").replaceAll(", | or ", "|");
        boolean choice = words.matches("[a-z_]+(\\|[a-z_]+)+");
        return escape(
                choice
                        ? option.description.replaceAll("(?<![`\\w])(" + words + ")(?=[:,.]| or )", "`$1`")
                        : option.description);
    }

    private static String presets() {
        StringBuilder out = new StringBuilder();
        for (Timing.Preset preset : Timing.Preset.values()) {
            Timing timing = preset.timing;
            out.append("| `%s` | %s | %s | %s | %s | %s |\n"
                    .formatted(
                            preset.name().toLowerCase(Locale.ROOT),
                            Durations.format(timing.zone().timeout()),
                            Durations.format(timing.zone().spread()),
                            Durations.format(timing.region().timeout()),
                            Durations.format(timing.region().spread()),
                            timing.heartbeatDivisor()));
        }
        return out.toString();
    }
}
