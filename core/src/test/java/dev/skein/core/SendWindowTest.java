package dev.skein.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A writer with an endless backlog on a simulated link, which queues without limit. */
class SendWindowTest {

    private static final long MILLIS = 1_000_000;

    private final SendWindow window = new SendWindow();
    private final ArrayDeque<Long> responses = new ArrayDeque<>();
    private long now;
    private long linkFreeAt;

    private record Run(double utilization, long queueMillis) {}

    @ParameterizedTest
    @CsvSource({"12500, 200, 1000", "250000, 40, 350", "250000, 600, 350", "12500000, 215, 350", "100000000, 1, 350"})
    void fillsTheLinkAndKeepsItsQueueShort(long bytesPerSecond, long roundTripMillis, long queueMillisMax) {
        run(bytesPerSecond, roundTripMillis, 15_000);

        Run steady = run(bytesPerSecond, roundTripMillis, 30_000);

        assertTrue(steady.utilization > 0.9, steady::toString);
        assertTrue(steady.queueMillis <= queueMillisMax, steady::toString);
    }

    @Test
    void shrinksWhenTheLinkSlowsDown() {
        run(2_000_000, 40, 5_000);
        run(250_000, 40, 15_000);

        Run steady = run(250_000, 40, 10_000);

        assertTrue(steady.queueMillis <= 350, steady::toString);
    }

    @Test
    void aLongerRouteDoesNotKeepTheWindowClosed() {
        run(2_000_000, 10, 5_000);
        run(2_000_000, 600, 40_000);

        Run steady = run(2_000_000, 600, 10_000);

        assertTrue(steady.utilization > 0.9, steady::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {315, 325, 335, 600})
    void aBurstFillsALinkWhoseRouteHasJustBecomeLonger(int roundTripMillis) {
        window.send(SendWindow.BYTES_MIN, 1, now);
        now += 75 * MILLIS;
        window.acknowledge(now);
        run(1_000_000, roundTripMillis, 20L * roundTripMillis);

        Run steady = run(1_000_000, roundTripMillis, 3_000);

        assertTrue(steady.utilization > 0.8, steady::toString);
    }

    @Test
    void aLargeWindowStillProbesOften() {
        run(100_000_000, 1, 1_000);
        responses.forEach(response -> window.acknowledge(now));

        assertEquals(SendWindow.BYTES_PER_PROBE_MAX, window.room(now));
        assertTrue(window.send(SendWindow.BYTES_PER_PROBE_MAX, 1, now));
    }

    @Test
    void aTrickleDoesNotMakeASlowLinkLookFast() {
        int before = window.room(now);
        for (int i = 1; i <= 10_000; i++) {
            now += 100 * MILLIS;
            if (window.send(200, i, now)) {
                window.acknowledge(now + 2 * MILLIS);
            }
        }

        assertEquals(before, window.room(now));
    }

    @Test
    void aRateThatIsNoLongerUsedIsForgotten() {
        int atStart = window.room(now);
        run(100_000_000, 1, 1_000);

        for (int i = 1; i <= 50; i++) {
            now += 100 * MILLIS;
            responses.forEach(response -> window.acknowledge(now));
            responses.clear();
            assertTrue(window.room(now) > 0);
            if (window.send(200, i, now)) {
                responses.add(now);
            }
        }

        assertEquals(atStart, window.room(now));
    }

    @Test
    void aResponseNamesTheFirstCallBeforeItsProbe() {
        assertFalse(window.send(100, 7, 0));
        assertTrue(window.send(SendWindow.BYTES_AT_START, 8, 0));

        assertEquals(0, window.room(now));
        assertEquals(OptionalLong.of(7), window.acknowledge(MILLIS));
        assertEquals(OptionalLong.empty(), window.acknowledge(MILLIS));
    }

    private Run run(long bytesPerSecond, long roundTripMillis, long millis) {
        long sent = 0;
        long queueNanos = 0;
        for (long end = now + millis * MILLIS; now < end; now += MILLIS) {
            while (!responses.isEmpty() && responses.peek() <= now) {
                responses.remove();
                window.acknowledge(now);
            }
            int bytes;
            do {
                bytes = window.room(now);
                sent += bytes;
                linkFreeAt = Math.max(linkFreeAt, now) + bytes * 1_000L * MILLIS / bytesPerSecond;
                if (window.send(bytes, 1, now)) {
                    responses.add(linkFreeAt + roundTripMillis * MILLIS);
                }
            } while (bytes > 0);
            queueNanos = Math.max(queueNanos, linkFreeAt - now);
        }
        return new Run(sent * 1_000.0 / millis / bytesPerSecond, queueNanos / MILLIS);
    }
}
