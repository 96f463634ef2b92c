package dev.skein.cli.messages;

import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a point in time as journalctl, kubectl and Grafana write it. A time without an offset is local. */
public final class Times {

    private static final String EXPECTED = "a time such as '10m ago', yesterday or 2026-01-31T10:00:00Z";
    private static final int LENGTH_MAX = 100;
    private static final Pattern DATE_TIME = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)(?:[t ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?))? ?(z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?");
    private static final Pattern AGO = Pattern.compile("(?i)(?:(?:now ?)?- ?)?((?:[\\d.]|pt?\\d).*?)(?: ago)?");

    private Times() {}

    /** @throws IllegalArgumentException with {@code name: text (expected: ...)} */
    public static Instant parse(String name, String text, Clock clock) {
        Checks.check(text.length() <= LENGTH_MAX, name, Printable.excerpt(text), EXPECTED);
        String spaced = text.strip().replaceAll("\\s+", " ");
        String lower = spaced.toLowerCase(Locale.ROOT);
        Matcher ago = AGO.matcher(spaced);
        if (ago.matches() && !lower.matches("\\d{4}-.*|\\d{9,}|\\d+[:/].*")) {
            Instant time = clock.instant().minus(Durations.parse(name, ago.group(1)));
            return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
        }
        try {
            return absolute(lower, clock);
        } catch (DateTimeException invalid) {
            throw new IllegalArgumentException(Checks.text(name, Printable.excerpt(text), EXPECTED), invalid);
        }
    }

    private static Instant absolute(String text, Clock clock) {
        if (text.equals("now")) {
            return clock.instant();
        }
        if (text.equals("today") || text.equals("yesterday")) {
            LocalDate day = LocalDate.now(clock).minusDays(text.equals("today") ? 0 : 1);
            return day.atStartOfDay(clock.getZone()).toInstant();
        }
        // Eleven digits at most, so that milliseconds are not taken for seconds.
        if (text.matches("@\\d{1,11}")) {
            return Instant.ofEpochSecond(Long.parseLong(text.substring(1)));
        }
        Matcher parts = DATE_TIME.matcher(text);
        if (!parts.matches()) {
            return Instant.parse(text);
        }
        return ZonedDateTime.of(
                        LocalDate.parse(parts.group(1)),
                        parts.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(2)),
                        parts.group(3) == null
                                ? clock.getZone()
                                : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT)))
                .toInstant();
    }
}
