package dev.skein.dist.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.testing.ReferencePage;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/limits.md}. Each placeholder of the template names a constant. */
class LimitsReferenceTest {

    /** Constants of the two catalogues that only tune the implementation: no request fails because of them. */
    private static final Set<String> INTERNAL = Set.of(
            "Limits.ENTRY_BYTES_MAX",
            "Limits.ENTRIES_IN_FLIGHT_MAX",
            "Limits.MEMBERS_PER_CHANGE_MAX",
            "Limits.PRESENCE_CHANGE_BYTES_MAX",
            "Limits.MEMBERS_PAGE_MAX",
            "EdgeLimits.BROADCAST_BYTES_IN_FLIGHT_MAX",
            "EdgeLimits.FRAMES_IN_TURN",
            "EdgeLimits.NEW_NANOS",
            "EdgeLimits.REFRESH_AHEAD_MILLIS_MAX",
            "EdgeLimits.LEAVE_TRIES_MAX",
            "EdgeLimits.LEAVE_TRY_MILLIS",
            "EdgeLimits.LINGER_TRY_MILLIS",
            "EdgeLimits.CLOSE_WAIT_SECONDS",
            "EdgeLimits.READS_MAX");

    @Test
    void thePageIsCurrentAndHasEveryLimitOfTheCatalogues() throws Exception {
        Constants constants = new Constants();
        ReferencePage page = new ReferencePage("limits");
        Map<String, String> texts = new HashMap<>();
        for (Matcher found = ReferencePage.PLACEHOLDER.matcher(page.template()); found.find(); ) {
            texts.put(found.group(1), spaced(format(found.group(1), constants.value(found.group(1)))));
        }
        page.check(texts);

        Set<String> missing = new TreeSet<>();
        for (String catalogue : List.of("Limits", "EdgeLimits")) {
            constants.of(catalogue).keySet().forEach(name -> missing.add(catalogue + "." + name));
        }
        missing.removeAll(texts.keySet());
        missing.removeAll(INTERNAL);
        assertEquals(Set.of(), missing, "limits that limits.txt lacks");
    }

    private static String spaced(String value) {
        return value.replaceFirst("(?<=\\d)(?=[A-Za-z])", " ")
                .replaceFirst(" B$", " bytes")
                .replaceFirst(" m$", " min");
    }

    /** The name of a constant gives its unit. */
    private static String format(String path, Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration);
        }
        String name = path.substring(path.lastIndexOf('.')).toUpperCase(Locale.ROOT);
        long number = ((Number) value).longValue();
        if (name.contains("BYTES")) {
            return Sizes.format(number);
        } else if (name.contains("NANOS")) {
            return Durations.format(Duration.ofNanos(number));
        } else if (name.contains("MILLIS") || name.contains("_MS_")) {
            return Durations.format(Duration.ofMillis(number));
        } else if (name.contains("SECONDS")) {
            return Durations.format(Duration.ofSeconds(number));
        }
        return String.format(Locale.ROOT, "%,d", number);
    }
}
