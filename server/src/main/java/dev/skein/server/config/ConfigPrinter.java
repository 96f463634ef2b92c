package dev.skein.server.config;

import java.util.List;
import java.util.Map;

/**
 * Writes a configuration as YAML with all defaults filled in; each option's comment says what it does and what higher and lower
 * cost. What it writes can be read again and has the same cluster hash.
 */
public final class ConfigPrinter {

    private final StringBuilder out = new StringBuilder();
    private final String hash;

    private ConfigPrinter(String hash) {
        this.hash = hash;
    }

    /** The whole file. */
    public static String print(SkeinConfig config) {
        ConfigPrinter printer = new ConfigPrinter(
                config.cluster().nodes().isEmpty() ? "" : config.cluster().hash());
        printer.options("", List.of(Options.CLUSTER, Options.NODE), config.effective());
        return printer.out.toString();
    }

    private void options(String indent, List<Option<?>> options, Map<?, ?> values) {
        for (Option<?> option : options) {
            Object value = values.get(option.key);
            if (value != null) {
                option(indent, option, value);
            } else if (!option.unset.isEmpty()) {
                line(indent, "# " + option.key + ": " + option.unset);
            }
        }
    }

    private void option(String indent, Option<?> option, Object value) {
        if (!option.help.isEmpty()) {
            line(indent, "# " + option.help);
        }
        if (option.equals(Options.CLUSTER) && !hash.isEmpty()) {
            line(indent, "# Hash of this part: " + hash);
        }
        if (value instanceof Map<?, ?> mapping) {
            line(indent, option.key + ":");
            options(indent + "  ", option.children, mapping);
        } else if (value instanceof List<?> items) {
            line(indent, option.key + ":");
            items.forEach(item -> item(indent + "  ", option.children, (Map<?, ?>) item));
        } else {
            line(indent, option.key + ": " + value);
        }
    }

    /** Keys without a comment share the line of the dash: all of them, or else the first. */
    private void item(String indent, List<Option<?>> options, Map<?, ?> values) {
        Option<?> first = options.get(0);
        if (options.stream().allMatch(option -> option.help.isEmpty())) {
            List<String> pairs = options.stream()
                    .map(each -> each.key + ": " + values.get(each.key))
                    .toList();
            line(indent, "- {" + String.join(", ", pairs) + "}");
        } else if (first.help.isEmpty()) {
            line(indent, "- " + first.key + ": " + values.get(first.key));
            options(indent + "  ", options.subList(1, options.size()), values);
        } else {
            line(indent, "-");
            options(indent + "  ", options, values);
        }
    }

    private void line(String indent, String text) {
        out.append(indent).append(text).append('\n');
    }
}
