package dev.skein.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * A row of the option table: one key with its type, default and description. The factory methods add a key below this
 * one, in the order in which keys are printed. An option changes only while its table's class is initialized.
 */
final class Option<T> {

    final String key;
    final ValueType<T> type;
    /** The default. For a key without one, what stands in for a missing or wrong value. */
    final T fallback;

    final List<Option<?>> children = new ArrayList<>();
    boolean list;
    boolean required;
    String alias = "";
    /** The comment that {@code --print-config} writes. */
    String help = "";
    /** What the reference says: the help and the details. */
    String description = "";
    /** What {@code --print-config} writes as a comment in place of an unset key. */
    String unset = "";
    /** The accepted values and the default as the reference states them. The default is empty if there is none. */
    String values, defaultText;

    private Option(String key, ValueType<T> type, T fallback, String defaultText) {
        this.key = key;
        this.type = type;
        this.fallback = fallback;
        this.values = type.values();
        this.defaultText = defaultText;
    }

    /** A mapping that is not yet part of another. */
    static Option<String> group(String key) {
        return new Option<>(key, ValueType.text(text -> false, "a mapping"), "", "");
    }

    <V> Option<V> add(Option<V> child) {
        children.add(child);
        return child;
    }

    Option<String> mapping(String key) {
        return add(group(key));
    }

    Option<String> text(String key, ValueType<String> type) {
        return add(new Option<>(key, type, "", ""));
    }

    Option<Path> path(String key, String expected) {
        return add(new Option<>(key, ValueType.path(expected), Path.of("").toAbsolutePath(), ""));
    }

    <V> Option<V> value(String key, V byDefault, ValueType<V> type) {
        return add(new Option<>(key, type, byDefault, type.printer().apply(byDefault)));
    }

    Option<Long> number(String key, long byDefault, long min, long max) {
        return value(key, byDefault, ValueType.number(min, max));
    }

    Option<Long> size(String key, long byDefault, long min, long max) {
        return value(key, byDefault, ValueType.size(byDefault == 0, min, max));
    }

    Option<Duration> duration(String key, Duration byDefault, Duration min, Duration max) {
        return value(key, byDefault, ValueType.duration(byDefault.isZero(), min, max));
    }

    <E extends Enum<E>> Option<E> word(String key, E byDefault) {
        return value(
                key,
                byDefault,
                ValueType.word(List.of(byDefault.getDeclaringClass().getEnumConstants())));
    }

    <E extends Enum<E>> Option<E> constant(String key, E byDefault) {
        return value(key, byDefault, ValueType.constant(byDefault.getDeclaringClass()));
    }

    Option<T> list() {
        list = true;
        return this;
    }

    Option<T> required() {
        required = true;
        return this;
    }

    Option<T> alias(String name) {
        alias = name;
        return this;
    }

    Option<T> help(String sentences) {
        help = (help + " " + sentences).strip();
        return details(sentences);
    }

    Option<T> details(String sentences) {
        description = (description + " " + sentences).strip();
        return this;
    }

    /** Help that makes sense only in a printed file. */
    Option<T> comment(String text) {
        help = text;
        return this;
    }

    Option<T> unset(String comment) {
        unset = comment;
        return this;
    }

    /** Describes values that the reader restricts further. */
    Option<T> values(String description) {
        values = description;
        return this;
    }

    /** Describes a default that depends on other keys or on the machine. */
    Option<T> byDefault(String description) {
        defaultText = description;
        return this;
    }

    /** This key as a text whose valid values depend on other keys. */
    Option<String> restricted(Predicate<String> valid, String expected) {
        return new Option<>(key, ValueType.text(valid, expected), "", "");
    }

    /** Whether a name in the file is this key or its alias, in any letter case, snake_case or kebab-case. */
    boolean matches(String written) {
        String folded = written.strip().replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
        return folded.equals(key.toLowerCase(Locale.ROOT))
                || (!alias.isEmpty() && folded.equals(alias.toLowerCase(Locale.ROOT)));
    }
}
