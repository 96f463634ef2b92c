package dev.skein.replication.group;

import static dev.skein.replication.group.ReleaseSchedule.BUSY_PAUSE_NANOS;
import static dev.skein.replication.group.ReleaseSchedule.PAUSE_NANOS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReleaseScheduleTest {

    private final ReleaseSchedule schedule = new ReleaseSchedule(0);

    @Test
    void aShardThatTrimsNothingTakesNoSnapshot() {
        schedule.observe(BUSY_PAUSE_NANOS, 5, 0);

        assertFalse(schedule.takeIfDue(10 * BUSY_PAUSE_NANOS, true, 0));
    }

    @Test
    void aQuietShardTakesOneSoonAfterATrim() {
        schedule.observe(1, 0, 7);

        assertFalse(schedule.takeIfDue(PAUSE_NANOS - 1, false, 0));
        assertTrue(schedule.takeIfDue(PAUSE_NANOS, false, 0));
        assertFalse(schedule.takeIfDue(BUSY_PAUSE_NANOS, false, 0));
    }

    @Test
    void aBusyShardWaitsLongerUnlessTheDiskIsNearlyFull() {
        schedule.observe(PAUSE_NANOS, 1, 7);
        assertFalse(schedule.takeIfDue(PAUSE_NANOS, false, 0));
        assertTrue(schedule.takeIfDue(PAUSE_NANOS, true, 0));

        schedule.observe(PAUSE_NANOS + BUSY_PAUSE_NANOS, 2, 8);
        assertTrue(schedule.takeIfDue(PAUSE_NANOS + BUSY_PAUSE_NANOS, false, 0));
    }

    @Test
    void aLargeStateIsWrittenLessOften() {
        schedule.wantSoon();

        assertFalse(schedule.takeIfDue(PAUSE_NANOS, false, 100 << 20));
        assertTrue(schedule.takeIfDue(4 * PAUSE_NANOS, false, 100 << 20));
    }
}
