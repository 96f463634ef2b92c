package dev.skein.replication.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReachBackoffTest {

    private static final long SECOND = 1_000_000_000L;

    private final ReachBackoff backoff = new ReachBackoff(0);
    private long now;

    @Test
    void doublesUpToFiveMinutesWhileEachMoveEndsTheOutage() {
        List<Integer> delays = Stream.generate(() -> outage(2)).limit(11).toList();

        assertEquals(List.of(0, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300), delays);
    }

    @Test
    void aLastingPartitionMovesLeadershipAtOnceEachTime() {
        assertEquals(List.of(0, 0, 0), Stream.generate(() -> outage(5)).limit(3).toList());
    }

    @Test
    void anOutageThatEndsWithinTheDelayLeavesItAsItIs() {
        outage(2);
        for (int i = 0; i < 50; i++) {
            backoff.reached(now);
            backoff.missed(now);
            now += SECOND;
        }

        assertEquals(2, outage(2));
    }

    @Test
    void halfAMinuteWithoutAnOutageClearsTheDelay() {
        outage(2);
        outage(2);
        now += 30 * SECOND;

        assertEquals(0, outage(2));
    }

    @Test
    void aPeerThatReturnsToOthersFirstIsNotHeldAgainstTheLink() {
        backoff.reached(now);
        now += 3 * SECOND;
        backoff.missed(now);
        backoff.reached(now);

        assertEquals(0, outage(2));
    }

    /** Returns the seconds until leadership moves. The peer is back so many seconds after that. */
    private int outage(int secondsAfterTheMove) {
        int seconds = 0;
        backoff.reached(now);
        for (backoff.missed(now); backoff.isWaiting(now); seconds++) {
            now += SECOND;
            backoff.missed(now);
        }
        now += secondsAfterTheMove * SECOND;
        backoff.reached(now);
        return seconds;
    }
}
