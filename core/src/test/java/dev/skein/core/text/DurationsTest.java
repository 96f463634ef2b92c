package dev.skein.core.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "250ms, PT0.25S",
        "0, PT0S",
        "0ms, PT0S",
        "010s, PT10S",
        "7D, P7D",
        "250MS, PT0.25S",
        "' 10  s ', PT10S",
        "1h30m, PT90M",
        "1.5h, PT90M",
        "2h45m0s, PT165M",
        "2000us, PT0.002S",
        "2w, P14D",
        "1y, P365D",
        "1 hour 30 min, PT90M",
        "5MIN, PT5M",
        "300ms20s 5day, P5DT20.3S",
        "2months, P60DT21H",
        "PT90M, PT90M",
        "p7d, P7D"
    })
    void parsesTheSpellingsOfOtherTools(String text, Duration expected) {
        assertEquals(expected, Durations.parse("age", text));
        assertEquals(expected, Durations.parse("age", Durations.format(expected)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "6M | 6m for minutes or 180d for months",
                "1y6M | M is ambiguous",
                "P6M | ISO 8601",
                "PT-5S | ISO 8601",
                "30 | such as 30s or 30ms",
                "1h30 | a duration such as",
                "1:30 | a duration such as",
                "1,5h | a duration such as",
                "-1s | a duration such as",
                "'' | a duration such as",
                "forever | a duration such as",
                "500us | whole number of milliseconds",
                "99999999999999d | overflows"
            })
    void refusesWhatCouldMeanAnotherValue(String text, String expected) {
        String message = assertThrows(IllegalArgumentException.class, () -> Durations.parse("age", text))
                .getMessage();

        assertTrue(message.startsWith("age: " + text) && message.contains(expected), message);
    }

    @Test
    void aLimitMayBeUnlimited() {
        assertEquals(Duration.ZERO, Durations.parseLimit("age", "Infinity"));
    }

    @Test
    void formatsInTheLargestExactUnit() {
        assertEquals("90s", Durations.format(Duration.ofSeconds(90)));
        assertEquals("14d", Durations.format(Duration.ofDays(14)));
    }
}
