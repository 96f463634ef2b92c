package dev.skein.server.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A mapping of the YAML file that knows its own path. A wrong value adds a problem and reads as a harmless stand-in (empty text,
 * the default), so that reading goes on and finds the rest; {@link Problems#refuseIfAny()} then keeps stand-ins from being used.
 */
final class Section {

    private final String path;
    private final JsonNode node;
    private final Problems problems;
    private final Variables variables;
    private final Set<String> known = new LinkedHashSet<>();

    private Section(String path, JsonNode node, Problems problems, Variables variables) {
        this.path = path;
        this.problems = problems;
        this.variables = variables;
        this.node = node.isObject() ? node : MissingNode.getInstance();
        if (!node.isObject() && !node.isMissingNode()) {
            // A text in the wrong place below node.access may be a secret.
            boolean hidden = node.isTextual() && path.startsWith("node.access.");
            problems.add(path.isEmpty() ? "file" : path, hidden ? "a text" : show(node), "a mapping");
        }
    }

    /** The whole document. */
    static Section root(JsonNode node, Problems problems, Variables variables) {
        return new Section("", node, problems, variables);
    }

    /** Full name of one of this section's keys. */
    String name(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    Problems problems() {
        return problems;
    }

    boolean has(String key) {
        return !at(key).isMissingNode();
    }

    boolean isText(String key) {
        return at(key).isTextual();
    }

    /** A required mapping; an empty one stands in when it is missing. */
    Section section(String key) {
        JsonNode value = at(key);
        if (value.isMissingNode()) {
            problems.add(name(key), "missing", "a mapping");
        }
        return new Section(name(key), value, problems, variables);
    }

    /** An optional mapping. */
    Optional<Section> optionalSection(String key) {
        return has(key) ? Optional.of(section(key)) : Optional.empty();
    }

    /** A list of mappings; empty when missing. */
    List<Section> sections(String key) {
        List<Section> sections = new ArrayList<>();
        List<JsonNode> items = items(key, "a list of mappings");
        for (int i = 0; i < items.size(); i++) {
            sections.add(new Section(name(key) + "[" + i + "]", items.get(i), problems, variables));
        }
        return sections;
    }

    /** A list of texts; empty when missing. */
    List<String> texts(String key, Pattern valid, String expected) {
        List<String> texts = new ArrayList<>();
        List<JsonNode> items = items(key, "a list of texts");
        for (int i = 0; i < items.size(); i++) {
            String name = name(key) + "[" + i + "]";
            scalar(name, items.get(i), expected, text -> require(valid.asMatchPredicate(), name, text, expected))
                    .ifPresent(texts::add);
        }
        return texts;
    }

    /** A required text; empty stands in. */
    String text(String key, Predicate<String> valid, String expected) {
        if (!has(key)) {
            problems.add(name(key), "missing", expected);
            return "";
        }
        return optionalText(key, valid, expected).orElse("");
    }

    /** An optional text. */
    Optional<String> optionalText(String key, Predicate<String> valid, String expected) {
        return scalar(name(key), at(key), expected, text -> require(valid, name(key), text, expected));
    }

    /** An optional text that no message shows. Variables are expanded; spaces are kept. */
    Optional<String> optionalSecret(String key, Predicate<String> valid, String expected) {
        JsonNode value = at(key);
        if (value.isMissingNode()) {
            return Optional.empty();
        }
        return problems.attempt(() -> {
            String text = value.isTextual() ? variables.expand(name(key), value.textValue()) : "";
            Checks.check(value.isTextual() && valid.test(text), name(key), "not shown", expected);
            return text;
        });
    }

    /** A required file or directory, as an absolute path; the working directory stands in. */
    Path path(String key, String expected) {
        if (!has(key)) {
            problems.add(name(key), "missing", expected);
        }
        return optionalPath(key, expected).orElse(Path.of("").toAbsolutePath());
    }

    /** An optional file or directory, as an absolute path. */
    Optional<Path> optionalPath(String key, String expected) {
        JsonNode value = at(key);
        return isScalar(name(key), value, expected)
                ? problems.attempt(() -> ConfigPaths.resolve(name(key), value.textValue(), variables, expected))
                : Optional.empty();
    }

    /** A duration. Where zero is allowed and the default, it means "no limit" and may be written as a word. */
    Duration duration(String key, Duration byDefault, Duration min, Duration max) {
        String name = name(key);
        return scalar(name, at(key), Durations.EXPECTED, text -> {
                    Duration value =
                            byDefault.isZero() ? Durations.parseLimit(name, text) : Durations.parse(name, text);
                    String range = Durations.format(min) + " to " + Durations.format(max);
                    Checks.check(value.compareTo(min) >= 0 && value.compareTo(max) <= 0, name, text, range);
                    return value;
                })
                .orElse(byDefault);
    }

    /** A size, with "no limit" as for a duration. A rate may end in {@code /s}. */
    long size(String key, long byDefault, long min, long max) {
        String name = name(key);
        return scalar(name, at(key), Sizes.EXPECTED, text -> {
                    String size = key.endsWith("PerSecond") ? text.replaceFirst("/s$", "") : text;
                    long value = byDefault == 0 ? Sizes.parseLimit(name, size) : Sizes.parse(name, size);
                    if (size.matches("0[0-9_]+")) {
                        value = Scalars.number(name, size, min, max);
                    }
                    Checks.check(
                            value >= min && value <= max, name, text, Sizes.format(min) + " to " + Sizes.format(max));
                    return value;
                })
                .orElse(byDefault);
    }

    long number(String key, long byDefault, long min, long max) {
        String expected = "a whole number, " + min + " to " + max;
        return scalar(name(key), at(key), expected, text -> Scalars.number(name(key), text, min, max))
                .orElse(byDefault);
    }

    /** true or false. */
    boolean flag(String key, boolean byDefault) {
        return scalar(name(key), at(key), "true or false", text -> Scalars.flag(name(key), text))
                .orElse(byDefault);
    }

    /** One of an enum's words, in any case. */
    <E extends Enum<E>> E word(String key, Class<E> words, E byDefault) {
        List<String> names = Arrays.stream(words.getEnumConstants())
                .map(word -> word.name().toLowerCase(Locale.ROOT))
                .toList();
        return words.getEnumConstants()[names.indexOf(word(key, names, names.get(byDefault.ordinal())))];
    }

    /** One of some lower-case words, in any case. */
    String word(String key, List<String> words, String byDefault) {
        String expected = "one of " + String.join(", ", words);
        return optionalText(key, text -> words.contains(text.toLowerCase(Locale.ROOT)), expected)
                .map(text -> text.toLowerCase(Locale.ROOT))
                .orElse(byDefault);
    }

    /** Reports every key that nothing asked for, and every key with two spellings. Call when everything was read. */
    void refuseUnknownKeys() {
        Map<String, String> spellings = new HashMap<>();
        node.fieldNames().forEachRemaining(written -> {
            Optional<String> key = known.stream()
                    .filter(name -> KeyNames.matches(written, name))
                    .findFirst();
            if (key.isEmpty()) {
                problems.add(name(Printable.excerpt(written)), "unknown key", "one of " + String.join(", ", known));
            } else if (spellings.putIfAbsent(key.get(), written) != null) {
                problems.add(name(written), "duplicate key", "once; it is also set as " + spellings.get(key.get()));
            }
        });
    }

    /** Expands, strips and parses a scalar. Empty if it is missing or wrong. */
    private <T> Optional<T> scalar(String name, JsonNode value, String expected, Function<String, T> parser) {
        return isScalar(name, value, expected)
                ? problems.attempt(() ->
                        parser.apply(variables.expand(name, value.textValue()).strip()))
                : Optional.empty();
    }

    private boolean isScalar(String name, JsonNode value, String expected) {
        if (!value.isTextual() && !value.isMissingNode()) {
            problems.add(name, show(value), expected);
        }
        return value.isTextual();
    }

    private static String require(Predicate<String> valid, String name, String text, String expected) {
        Checks.check(valid.test(text), name, Printable.excerpt(text), expected);
        return text;
    }

    private List<JsonNode> items(String key, String expected) {
        JsonNode value = at(key);
        List<JsonNode> items = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(items::add);
        } else if (!value.isMissingNode()) {
            problems.add(name(key), show(value), expected);
        }
        return items;
    }

    private JsonNode at(String key) {
        known.add(key);
        return node.properties().stream()
                .filter(entry -> KeyNames.matches(entry.getKey(), key))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** The content of a list or a mapping is not shown, because it may hold a secret. */
    private static String show(JsonNode value) {
        if (value.isTextual()) {
            return Printable.excerpt(value.textValue());
        }
        return value.isNull() ? "no value" : value.isArray() ? "a list" : "a mapping";
    }
}
