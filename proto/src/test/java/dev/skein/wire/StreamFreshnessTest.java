package dev.skein.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class StreamFreshnessTest {
    private static final long MILLI = 1_000_000;
    private static final long INTERVAL = 250 * MILLI;

    @Test
    void aSteadyStreamStaysFreshWhateverItsRoundTrip() {
        for (long roundTrip : List.of(MILLI, 215 * MILLI, 1_200 * MILLI)) {
            StreamFreshness stream = new StreamFreshness(INTERVAL, 0);
            for (long now = 0; now < 20_000 * MILLI; now += MILLI) {
                assertTrue(now < 5 * (INTERVAL + roundTrip) || stream.isFresh(now), roundTrip + " at " + now);
                if (now % INTERVAL == 0) {
                    stream.pinged(now);
                }
                if (now >= roundTrip && (now - roundTrip) % INTERVAL == 0) {
                    stream.answered(now);
                }
            }
        }
    }

    @Test
    void afterAStallOnlyANewPingMakesItFresh() {
        StreamFreshness stream = new StreamFreshness(INTERVAL, 0);
        long resumed = 12 * INTERVAL;
        for (int ping = 1; ping <= 12; ping++) {
            stream.pinged(ping * INTERVAL);
        }
        assertFalse(stream.needsPing(resumed));

        for (int ping = 1; ping <= 12; ping++) {
            stream.answered(resumed);
            assertFalse(stream.isFresh(resumed));
            assertTrue(stream.needsPing(resumed));
        }
        stream.pinged(resumed);
        stream.answered(resumed + MILLI);

        assertTrue(stream.isFresh(resumed + INTERVAL));
        assertFalse(stream.isFresh(resumed + 2 * INTERVAL));
    }

    @Test
    void aResponseWithoutAPingProvesNothing() {
        StreamFreshness stream = new StreamFreshness(INTERVAL, 0);

        stream.answered(4 * INTERVAL);

        assertFalse(stream.isFresh(4 * INTERVAL));
    }
}
