package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How an option's value is parsed, printed and described.
 *
 * @param values the accepted values, for the reference
 * @param expected the same for error messages
 * @param printer writes a value as YAML
 */
record ValueType<T>(String values, String expected, Parser<T> parser, Function<T, String> printer) {

    /** Throws {@link IllegalArgumentException} with a message that starts with the name. */
    interface Parser<T> {
        T parse(String name, String written, Variables variables);
    }

    private static final Pattern NUMBER =
            Pattern.compile("([-+]?)(?:0x([0-9a-f]{1,40})|0o([0-7]{1,40})|0b([01]{1,70})|(\\d{1,40}))");

    /** Octal in YAML 1.1 and decimal in YAML 1.2. Up to 07, the two agree. */
    private static final Pattern LEADING_ZERO = Pattern.compile("[-+]?0+([89]|[1-9]\\d{1,40})");

    static final ValueType<Boolean> FLAG =
            scalar("true or false", "true or false", ValueType::parseFlag, String::valueOf);

    static ValueType<Long> number(long min, long max) {
        String expected = "a whole number, " + min + " to " + max;
        return scalar(expected, expected, (name, text) -> parseNumber(name, text, min, max), String::valueOf);
    }

    /** With {@code limit}, zero means "no limit" and may be written as a word. */
    static ValueType<Duration> duration(boolean limit, Duration min, Duration max) {
        String range = Durations.format(min) + " to " + Durations.format(max);
        BiFunction<String, String, Duration> parser = (name, text) -> {
            Duration value = limit ? Durations.parseLimit(name, text) : Durations.parse(name, text);
            Checks.check(value.compareTo(min) >= 0 && value.compareTo(max) <= 0, name, text, range);
            return value;
        };
        return scalar("a duration, " + range, Durations.EXPECTED, parser, Durations::format);
    }

    /** With {@code limit} as for a duration. A rate may end in {@code /s}. */
    static ValueType<Long> size(boolean limit, long min, long max) {
        String range = Sizes.format(min) + " to " + Sizes.format(max);
        BiFunction<String, String, Long> parser = (name, text) -> {
            String size = name.endsWith("PerSecond") ? text.replaceFirst("/s$", "") : text;
            long value = limit ? Sizes.parseLimit(name, size) : Sizes.parse(name, size);
            if (size.matches("0[0-9_]+")) {
                value = parseNumber(name, size, min, max);
            }
            Checks.check(value >= min && value <= max, name, text, range);
            return value;
        };
        return scalar("a size, " + range, Sizes.EXPECTED, parser, Sizes::format);
    }

    static ValueType<String> text(Predicate<String> valid, String expected) {
        return scalar(expected, expected, (name, text) -> require(valid, name, text, expected), YamlText::quote);
    }

    static ValueType<String> matching(String pattern, String expected) {
        return text(Pattern.compile(pattern).asMatchPredicate(), expected);
    }

    /** The constants of a protobuf enum, written without their common prefix. */
    static <E extends Enum<E>> ValueType<E> constant(Class<E> type) {
        List<E> all = List.of(type.getEnumConstants());
        int prefix = all.get(0).name().length() - "UNSPECIFIED".length();
        // The last constant is UNRECOGNIZED.
        return word(all.subList(1, all.size() - 1), value -> value.name().substring(prefix));
    }

    /** One of some values, each written as its name in any case. */
    static <T> ValueType<T> word(List<T> choices) {
        return word(choices, String::valueOf);
    }

    private static <T> ValueType<T> word(List<T> choices, Function<T, String> naming) {
        Function<Object, String> lower = value -> value.toString().toLowerCase(Locale.ROOT);
        List<String> words = choices.stream().map(naming).map(lower).toList();
        String expected = "one of " + String.join(", ", words);
        BiFunction<String, String, T> parser = (name, text) -> choices.get(
                words.indexOf(lower.apply(require(word -> words.contains(lower.apply(word)), name, text, expected))));
        return scalar(expected, expected, parser, naming.andThen(lower));
    }

    /** A file or directory, as an absolute path. */
    static ValueType<Path> path(String expected) {
        Parser<Path> parser = (name, written, variables) -> ConfigPaths.resolve(name, written, variables, expected);
        return new ValueType<>(expected, expected, parser, YamlText::file);
    }

    /** The same type for values that are safe to print without quotes. */
    ValueType<T> unquoted() {
        return new ValueType<>(values, expected, parser, String::valueOf);
    }

    /** The parser gets the text with variables expanded and spaces stripped. */
    private static <T> ValueType<T> scalar(
            String values, String expected, BiFunction<String, String, T> parser, Function<T, String> printer) {
        Parser<T> expanding = (name, written, variables) ->
                parser.apply(name, variables.expand(name, written).strip());
        return new ValueType<>(values, expected, expanding, printer);
    }

    private static String require(Predicate<String> valid, String name, String text, String expected) {
        Checks.check(valid.test(text), name, Printable.excerpt(text), expected);
        return text;
    }

    private static long parseNumber(String name, String text, long min, long max) {
        String digits = text.replace("_", "").toLowerCase(Locale.ROOT);
        Matcher zero = LEADING_ZERO.matcher(digits);
        if (zero.matches()) {
            throw refuse(name, text, zero.group(1) + " without the leading zero, which YAML can read as octal");
        }
        Matcher number = NUMBER.matcher(digits);
        if (number.matches()) {
            int[] radix = {16, 8, 2, 10};
            for (int i = 0; i < radix.length; i++) {
                if (number.group(i + 2) != null) {
                    BigInteger value = new BigInteger(number.group(1) + number.group(i + 2), radix[i]);
                    if (value.bitLength() < Long.SIZE && value.longValue() >= min && value.longValue() <= max) {
                        return value.longValue();
                    }
                }
            }
        }
        throw refuse(name, text, "a whole number, " + min + " to " + max);
    }

    private static boolean parseFlag(String name, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw refuse(name, text, "true or false");
        };
    }

    private static IllegalArgumentException refuse(String name, String text, String expected) {
        return new IllegalArgumentException(Checks.text(name, Printable.excerpt(text), expected));
    }
}
