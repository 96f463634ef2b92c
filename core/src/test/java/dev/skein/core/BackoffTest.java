package dev.skein.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {

    private static final Duration FIRST = Duration.ofMillis(50);
    private static final Duration MAX = Duration.ofMillis(300);

    @Test
    void doublesUpToTheMaximumAndStartsAgainAfterAReset() {
        Backoff backoff = Backoff.withoutJitter(FIRST, MAX);
        assertEquals(
                List.of(50L, 100L, 200L, 300L, 300L),
                Stream.generate(backoff::next).limit(5).map(Duration::toMillis).toList());
        assertEquals(5, backoff.failures());
        backoff.reset();
        assertEquals(FIRST, backoff.next());
    }

    @Test
    void staysAtTheMaximumAfterAnyNumberOfFailures() {
        Backoff backoff = Backoff.withoutJitter(FIRST, MAX);
        for (int doublings = 3; doublings < 200; doublings++) {
            assertEquals(MAX, backoff.delay(doublings));
        }
        assertEquals(MAX, backoff.delay(Integer.MAX_VALUE));
        assertEquals(0, backoff.failures());
    }

    @Test
    void equalJitterCoversTheUpperHalfOfTheCeiling() {
        assertCovers(50, 100, Backoff.withEqualJitter(FIRST, MAX, new Random(1)));
    }

    @Test
    void fullJitterCoversTheWholeCeiling() {
        assertCovers(0, 100, Backoff.withFullJitter(FIRST, MAX, new Random(1)));
    }

    @Test
    void refusesAFirstDelayOfZeroOrAboveTheMaximum() {
        assertThrows(IllegalArgumentException.class, () -> Backoff.withoutJitter(Duration.ZERO, MAX));
        assertThrows(IllegalArgumentException.class, () -> Backoff.withoutJitter(MAX, FIRST));
    }

    private static void assertCovers(long lowMillis, long highMillis, Backoff backoff) {
        LongSummaryStatistics millis = Stream.generate(() -> backoff.delay(1))
                .limit(10_000)
                .mapToLong(delay -> Math.round(delay.toNanos() / 1e6))
                .summaryStatistics();
        assertEquals(lowMillis, millis.getMin());
        assertEquals(highMillis, millis.getMax());
    }
}
