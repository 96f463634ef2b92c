package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogClockTest {

    private static final long START = 1_700_000_000_000L;

    private final SteppedTime time = new SteppedTime(START);
    private final LogClock clock = new LogClock(time);

    @Test
    void followsTheWallClock() {
        clock.start(0);
        time.pass(1_500);

        assertEquals(START + 1_500, clock.stamp());
    }

    @Test
    void neverStartsBeforeWhatTheLogHasReached() {
        clock.start(START + 60_000);

        assertEquals(START + 60_000, clock.stamp());
    }

    @Test
    void startsAtThePresentHoweverOldTheLastEntryIs() {
        clock.start(START - TimeUnit.DAYS.toMillis(400));

        assertEquals(START, clock.stamp());
    }

    @Test
    void neverLagsBehindItsSource() {
        clock.start(0);
        time.jump(3_600_000);
        time.pass(1);

        assertEquals(START + 3_600_001, clock.stamp());
    }

    @Test
    void losesALeadAtAQuarterOfTheElapsedTime() {
        clock.start(START + 10_000);
        time.pass(20_000);
        assertEquals(START + 25_000, clock.stamp());

        time.pass(30_000);
        assertEquals(START + 50_000, clock.stamp());
    }

    @Test
    void anHourBackwardSlowsTimeButNeverTurnsIt() {
        clock.start(0);
        time.jump(-3_600_000);
        long last = START;
        for (int i = 0; i < 1_000; i++) {
            time.pass(i % 7);
            long stamp = clock.stamp();
            assertTrue(stamp >= last);
            last = stamp;
        }
        assertTrue(last > START);
    }

    @Test
    void manySmallStepsLoseNoTime() {
        clock.start(0);
        for (int i = 0; i < 10_000; i++) {
            time.passNanos(150_000);
            clock.stamp();
        }

        assertEquals(START + 1_500, clock.stamp());
    }
}
