package dev.skein.core.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats durations. Accepts the spellings of Go and Kubernetes ({@code 1h30m}, {@code 1.5h}), Prometheus
 * ({@code 2w}, {@code 1y}), systemd ({@code 1 hour 30 min}) and ISO 8601 ({@code PT90M}). The result is a whole,
 * non-negative number of milliseconds that fits a {@code long}; nothing is rounded.
 */
public final class Durations {

    /** What an error message says is expected. */
    public static final String EXPECTED = "a duration such as 250ms, 10s, 5m, 1h30m or 7d";

    private static final Pattern TERM = Pattern.compile("(\\d+(?:\\.\\d+)?|\\.\\d+) ?(\\p{L}+) ?");
    private static final long DAY = 86_400_000;

    private Durations() {}

    /**
     * Parses a duration.
     *
     * @param name the option or key, for the error message
     * @throws IllegalArgumentException with {@code name: text (expected: ...)}
     */
    public static Duration parse(String name, String text) {
        return parse(new Spelling(name, text, EXPECTED));
    }

    /** Like {@link #parse}, for a limit of which zero means "none": also accepts words such as {@code unlimited}. */
    public static Duration parseLimit(String name, String text) {
        Spelling spelling = new Spelling(name, text, EXPECTED);
        return spelling.isUnlimited() ? Duration.ZERO : parse(spelling);
    }

    /** The duration in the largest of d, h, m, s and ms that is exact. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        for (String unit : List.of("d", "h", "m", "s")) {
            BigDecimal factor = millisPer(unit);
            if (factor != null && millis != 0 && millis % factor.longValue() == 0) {
                return millis / factor.longValue() + unit;
            }
        }
        return millis + "ms";
    }

    private static Duration parse(Spelling spelling) {
        String text = spelling.normalized();
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        if (text.matches("\\d+(\\.\\d+)?")) {
            throw spelling.refuse("a duration with a unit, such as " + text + "s or " + text + "ms");
        }
        BigDecimal millis = text.regionMatches(true, 0, "P", 0, 1) ? iso(spelling) : sum(spelling);
        if (millis.stripTrailingZeros().scale() > 0) {
            throw spelling.refuse("a whole number of milliseconds");
        }
        if (millis.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw spelling.refuse("a shorter duration; this one overflows");
        }
        return Duration.ofMillis(millis.longValueExact());
    }

    private static BigDecimal sum(Spelling spelling) {
        String text = spelling.normalized();
        Matcher term = TERM.matcher(text);
        BigDecimal millis = BigDecimal.ZERO;
        int at = 0;
        do {
            if (!term.region(at, text.length()).lookingAt()) {
                throw spelling.refuse(EXPECTED);
            }
            BigDecimal amount = new BigDecimal(term.group(1));
            if (term.group(2).equals("M")) {
                String days = amount.multiply(BigDecimal.valueOf(30))
                        .stripTrailingZeros()
                        .toPlainString();
                throw spelling.refuse(
                        term.group(1) + "m for minutes or " + days + "d for months, because M is ambiguous");
            }
            BigDecimal factor = millisPer(term.group(2).toLowerCase(Locale.ROOT));
            if (factor == null) {
                throw spelling.refuse(EXPECTED);
            }
            millis = millis.add(amount.multiply(factor));
            at = term.end();
        } while (at < text.length());
        return millis;
    }

    private static BigDecimal iso(Spelling spelling) {
        String expected = "an ISO 8601 duration in days, hours, minutes and seconds, such as P7D or PT1H30M";
        if (spelling.normalized().contains("-")) {
            throw spelling.refuse(expected);
        }
        try {
            Duration duration = Duration.parse(spelling.normalized());
            return BigDecimal.valueOf(duration.getSeconds(), -3).add(BigDecimal.valueOf(duration.getNano(), 6));
        } catch (DateTimeParseException malformed) {
            throw spelling.refuse(expected);
        }
    }

    private static @Nullable BigDecimal millisPer(String unit) {
        return switch (unit) {
            case "ns", "nsec", "nanosecond", "nanoseconds" -> BigDecimal.valueOf(1, 6);
            case "us", "\u00b5s", "\u03bcs", "usec", "microsecond", "microseconds" -> BigDecimal.valueOf(1, 3);
            case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> BigDecimal.ONE;
            case "s", "sec", "secs", "second", "seconds" -> BigDecimal.valueOf(1_000);
            case "m", "min", "mins", "minute", "minutes" -> BigDecimal.valueOf(60_000);
            case "h", "hr", "hrs", "hour", "hours" -> BigDecimal.valueOf(3_600_000);
            case "d", "day", "days" -> BigDecimal.valueOf(DAY);
            case "w", "wk", "week", "weeks" -> BigDecimal.valueOf(7 * DAY);
            // As in systemd, the only one of these tools that has months: 30.4375 days.
            case "mo", "month", "months" -> BigDecimal.valueOf(2_629_800_000L);
            // As in Prometheus.
            case "y", "yr", "year", "years" -> BigDecimal.valueOf(365 * DAY);
            default -> null;
        };
    }
}
