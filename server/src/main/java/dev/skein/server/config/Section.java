package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

/**
 * A mapping of the YAML file that knows its own path. A wrong value adds a problem and reads as a harmless stand-in (empty text,
 * the default), so that reading goes on and finds the rest; {@link Problems#refuseIfAny()} then keeps stand-ins from being used.
 * The values in effect, defaults included, are recorded for {@link ConfigPrinter}.
 */
final class Section {

    private final String path;
    private final JsonNode node;
    private final Problems problems;
    private final Variables variables;
    private final Map<String, Option<?>> known = new LinkedHashMap<>();
    private final List<Section> subsections = new ArrayList<>();
    private final Map<String, Object> effective = new HashMap<>();

    private Section(String path, JsonNode node, Problems problems, Variables variables) {
        this.path = path;
        this.problems = problems;
        this.variables = variables;
        this.node = node.isObject() ? node : MissingNode.getInstance();
        if (!node.isObject() && !node.isMissingNode()) {
            // A text in the wrong place below node.access or in a hook may be a secret.
            boolean hidden = node.isString() && (path.startsWith("node.access.") || path.startsWith("node.edge.hooks"));
            problems.add(path.isEmpty() ? "file" : path, hidden ? "a text" : show(node), "a mapping");
        }
    }

    /** The whole document. */
    static Section root(JsonNode node, Problems problems, Variables variables) {
        return new Section("", node, problems, variables);
    }

    /** Full name of this section. */
    String name() {
        return path;
    }

    /** Full name of one of this section's keys. */
    String name(Option<?> option) {
        return name(option.key);
    }

    String name(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    Problems problems() {
        return problems;
    }

    void refuse(Option<?> option, Object value, String expected) {
        problems.add(name(option), value, expected);
    }

    /** By key: a value as YAML, such a map for a mapping, or a list of such maps. */
    Map<String, Object> effective() {
        return effective;
    }

    /** Sets what is printed for an option whose value the reader derives. */
    void print(Option<?> option, String yaml) {
        effective.put(option.key, yaml);
    }

    boolean has(Option<?> option) {
        return !at(option).isMissingNode();
    }

    boolean isText(Option<?> option) {
        return at(option).isString();
    }

    boolean isEmptyList(Option<?> option) {
        return at(option).isArray() && at(option).isEmpty();
    }

    /** A mapping; an empty one stands in when it is missing. */
    Section section(Option<?> option) {
        requirePresent(option);
        return child(option, at(option));
    }

    /** An empty mapping in place of whatever the file has for the option. */
    Section defaults(Option<?> option) {
        return child(option, MissingNode.getInstance());
    }

    /** An optional mapping. */
    Optional<Section> optionalSection(Option<?> option) {
        return has(option) ? Optional.of(section(option)) : Optional.empty();
    }

    /** A list of mappings; empty when missing. */
    List<Section> sections(Option<?> option) {
        return children(option, items(option, "a list of mappings"));
    }

    /** A list of one mapping with one key, in place of a missing list. */
    List<Section> sectionsOf(Option<?> option, Option<String> key, String value) {
        return children(option, List.of(JsonNodeFactory.instance.objectNode().put(key.key, value)));
    }

    /** A list of texts; empty when missing. */
    List<String> texts(Option<String> option) {
        List<String> texts = new ArrayList<>();
        List<JsonNode> items = items(option, "a list of texts");
        for (int i = 0; i < items.size(); i++) {
            parse(name(option) + "[" + i + "]", items.get(i), option.type).ifPresent(texts::add);
        }
        print(option, YamlText.quoteAll(texts));
        return texts;
    }

    /** The value, or else the table's default or a stand-in. */
    <T> T get(Option<T> option) {
        requirePresent(option);
        return get(option, option.fallback);
    }

    /** The value, or else a default that depends on other keys. */
    <T> T get(Option<T> option, T byDefault) {
        T value = find(option).orElse(byDefault);
        print(option, option.type.printer().apply(value));
        return value;
    }

    int integer(Option<Long> option) {
        return Math.toIntExact(get(option));
    }

    /** The value of an option without a default. Empty if it is missing or wrong. */
    <T> Optional<T> find(Option<T> option) {
        Optional<T> found = parse(name(option), at(option), option.type);
        found.ifPresent(value -> print(option, option.type.printer().apply(value)));
        return found;
    }

    /** An optional text that no message shows and that is not recorded. Variables are expanded; spaces are kept. */
    Optional<String> secret(Option<String> option, Predicate<String> valid) {
        JsonNode value = at(option);
        if (value.isMissingNode()) {
            return Optional.empty();
        }
        return problems.attempt(() -> {
            String text = value.isString() ? variables.expand(name(option), value.stringValue()) : "";
            Checks.check(value.isString() && valid.test(text), name(option), "not shown", option.type.expected());
            return text;
        });
    }

    /** Reports every key that nothing asked for, and every key with two spellings, here and in subsections. */
    void refuseUnknownKeys() {
        subsections.stream().filter(each -> !each.known.isEmpty()).forEach(Section::refuseUnknownKeys);
        Map<String, String> spellings = new HashMap<>();
        node.propertyNames().forEach(written -> {
            Optional<String> key = known.values().stream()
                    .filter(option -> option.matches(written))
                    .map(option -> option.key)
                    .findFirst();
            if (key.isEmpty()) {
                String expected = "one of " + String.join(", ", known.keySet());
                problems.add(name(Printable.excerpt(written)), "unknown key", expected);
            } else if (spellings.putIfAbsent(key.get(), written) != null) {
                problems.add(name(written), "duplicate key", "once; it is also set as " + spellings.get(key.get()));
            }
        });
    }

    private Section child(Option<?> option, JsonNode value) {
        Section child = new Section(name(option), value, problems, variables);
        effective.put(option.key, child.effective);
        subsections.add(child);
        return child;
    }

    private List<Section> children(Option<?> option, List<JsonNode> items) {
        List<Section> children = new ArrayList<>();
        for (JsonNode item : items) {
            children.add(new Section(name(option) + "[" + children.size() + "]", item, problems, variables));
        }
        if (!children.isEmpty()) {
            effective.put(option.key, children.stream().map(Section::effective).toList());
        }
        subsections.addAll(children);
        return children;
    }

    private void requirePresent(Option<?> option) {
        if (option.required && !has(option)) {
            refuse(option, "missing", option.type.expected());
        }
    }

    private <T> Optional<T> parse(String name, JsonNode value, ValueType<T> type) {
        if (value.isString()) {
            return problems.attempt(() -> type.parser().parse(name, value.stringValue(), variables));
        }
        if (!value.isMissingNode()) {
            problems.add(name, show(value), type.expected());
        }
        return Optional.empty();
    }

    private List<JsonNode> items(Option<?> option, String expected) {
        JsonNode value = at(option);
        List<JsonNode> items = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(items::add);
        } else if (!value.isMissingNode()) {
            refuse(option, show(value), expected);
        }
        return items;
    }

    private JsonNode at(Option<?> option) {
        known.putIfAbsent(option.key, option);
        return node.properties().stream()
                .filter(entry -> option.matches(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** The content of a list or a mapping is not shown, because it may hold a secret. */
    private static String show(JsonNode value) {
        if (value.isString()) {
            return Printable.excerpt(value.stringValue());
        }
        return value.isNull() ? "no value" : value.isArray() ? "a list" : "a mapping";
    }
}
