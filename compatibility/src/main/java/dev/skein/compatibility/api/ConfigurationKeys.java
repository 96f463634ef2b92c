package dev.skein.compatibility.api;

import dev.skein.server.config.ConfigException;
import dev.skein.server.config.SkeinConfig;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys that the configuration parser accepts. It names a section's keys when it refuses an unknown one. */
final class ConfigurationKeys {
    private static final Pattern KNOWN = Pattern.compile("(.*)probe: unknown key \\(expected: one of (.*)\\)");

    private ConfigurationKeys() {}

    static SortedSet<String> all() {
        SortedSet<String> keys = new TreeSet<>();
        explore("", UnaryOperator.identity(), keys);
        return keys;
    }

    /** {@code document} makes a whole YAML document from the value at {@code prefix}. */
    private static void explore(String prefix, UnaryOperator<String> document, SortedSet<String> keys) {
        for (String key : keysAt(prefix, document.apply("{probe: 1}"))) {
            keys.add(prefix.replace("[0]", "[]") + key);
            explore(prefix + key + ".", value -> document.apply("{" + key + ": " + value + "}"), keys);
            explore(prefix + key + "[0].", value -> document.apply("{" + key + ": [" + value + "]}"), keys);
        }
    }

    private static List<String> keysAt(String prefix, String yaml) {
        try {
            SkeinConfig.parse(yaml, "probe.yaml");
        } catch (ConfigException refused) {
            for (String problem : refused.problems()) {
                Matcher known = KNOWN.matcher(problem);
                if (known.matches() && known.group(1).equals(prefix)) {
                    return List.of(known.group(2).split(", "));
                }
            }
        }
        return List.of();
    }
}
