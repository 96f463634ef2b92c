package dev.skein.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LiveTimingTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "auto in one region,        500, 2,  500, false,  250",
        "auto between continents,   500, 2,  700, true,   250",
        "global in one region,      500, 3,  500, false,  334",
        "global between continents, 650, 3,  650, true,   250",
        "a long configured timeout, 3000, 3, 3000, false, 2000"
    })
    void onlyAConfiguredTimeoutLengthensTheGracePeriod(
            String name, int configured, int divisor, int present, boolean distant, long graceMillis) {
        LiveTiming timing = new LiveTiming(
                new RaftTiming(configured, 200, divisor), new RaftTiming(present, 200, divisor)::elections);

        assertEquals(distant, timing.isDistant(), name);
        assertEquals(graceMillis * 1_000_000, timing.graceNanos(), name);
    }
}
