package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final long MILLIS = 1_000_000;
    private static final long GRACE = 250 * MILLIS;

    private final FailureDetector detector = new FailureDetector(0);

    @Test
    void silenceMeansNothingWithoutAPromise() {
        beat(0, 100);
        beat(100, 0);

        assertEquals(Long.MAX_VALUE, detector.untilSuspectNanos(60_000 * MILLIS, GRACE));
    }

    @Test
    void aPeerIsSuspectOnceAPromisedBeatIsLaterThanTheGracePeriod() {
        beat(0, 100);

        assertEquals(MILLIS, detector.untilSuspectNanos(349 * MILLIS, GRACE));
        assertEquals(0, detector.untilSuspectNanos(350 * MILLIS, GRACE));
    }

    @Test
    void anyMessageCountsAsLife() {
        beat(0, 100);
        detector.received(1_000 * MILLIS);

        assertEquals(350 * MILLIS, detector.untilSuspectNanos(1_000 * MILLIS, GRACE));
    }

    @Test
    void oneLateBeatLengthensTheWaitForAMinute() {
        beat(0, 100);
        for (long millis = 400; millis < 60_000; millis += 100) {
            beat(millis, 100);
            assertEquals(700 * MILLIS, detector.untilSuspectNanos(millis * MILLIS, GRACE));
        }

        beat(60_000, 100);
        assertEquals(350 * MILLIS, detector.untilSuspectNanos(60_000 * MILLIS, GRACE));
    }

    @Test
    void anOutageIsNoLateBeat() {
        beat(0, 100);
        detector.inboundOpened();
        beat(9_000, 100);

        assertEquals(350 * MILLIS, detector.untilSuspectNanos(9_000 * MILLIS, GRACE));
    }

    @Test
    void neitherIsAnOutageThatTheStreamSurvives() {
        beat(0, 100);
        beat(5_000, 100);

        assertEquals(350 * MILLIS, detector.untilSuspectNanos(5_000 * MILLIS, GRACE));
    }

    @Test
    void onlyTheLossOfBothStreamsMakesAPeerSuspect() {
        detector.outbound(true);
        detector.inboundBroke();
        assertEquals(Long.MAX_VALUE, detector.untilSuspectNanos(0, GRACE));

        detector.outbound(false);
        assertEquals(0, detector.untilSuspectNanos(0, GRACE));

        detector.inboundOpened();
        assertEquals(Long.MAX_VALUE, detector.untilSuspectNanos(0, GRACE));
    }

    private void beat(long millis, long nextMillis) {
        detector.received(millis * MILLIS);
        detector.beat(millis * MILLIS, nextMillis * MILLIS);
    }
}
