package dev.skein.cli.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {

    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-31T10:00:00Z"), ZoneOffset.ofHours(2));

    @ParameterizedTest
    @CsvSource({
        "10m ago, 2026-01-31T09:50:00Z",
        "10m, 2026-01-31T09:50:00Z",
        "-10min, 2026-01-31T09:50:00Z",
        "now-10m, 2026-01-31T09:50:00Z",
        "' 1 hour  30 minutes AGO', 2026-01-31T08:30:00Z",
        "100y ago, 1970-01-01T00:00:00Z",
        "Now, 2026-01-31T10:00:00Z",
        "yesterday, 2026-01-29T22:00:00Z",
        "2026-01-31, 2026-01-30T22:00:00Z",
        "2026-01-31 10:00, 2026-01-31T08:00:00Z",
        "2026-01-31 10:00:00 UTC, 2026-01-31T10:00:00Z",
        "2026-01-31T10:00:00.5Z, 2026-01-31T10:00:00.5Z",
        "2026-01-31T10:00:00-0500, 2026-01-31T15:00:00Z",
        "@1769853600, 2026-01-31T10:00:00Z"
    })
    void parsesTheSpellingsOfOtherTools(String text, Instant expected) {
        assertEquals(expected, Times.parse("--since", text, CLOCK));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "6M ago", "10", "1769853600", "@1769853600000", "2026-02-30", "01/02/2026", "soon"})
    void refusesWhatCouldMeanAnotherTime(String text) {
        assertThrows(IllegalArgumentException.class, () -> Times.parse("--since", text, CLOCK));
    }
}
