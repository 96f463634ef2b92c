package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CatchUpTest {

    private static final long LATE = CatchUp.LATE_NANOS;

    private final CatchUp catchUp = new CatchUp(0);
    private long applied = 10;

    @Test
    void whoAppliesWhatIsCommittedIsNeverLate() {
        for (int step = 0; step < 100; step++) {
            applied = 10 + step;
            catchUp.told(applied + 3, () -> applied, step * LATE / 10);
            assertFalse(catchUp.isLate(applied, step * LATE / 10));
        }
    }

    @Test
    void whoStandsStillIsLateAfterAWhileAndUntilItHasAppliedThat() {
        catchUp.told(1_000, () -> applied, LATE);
        assertFalse(catchUp.isLate(applied, 2 * LATE));
        catchUp.told(2_000, () -> applied, 2 * LATE);
        assertTrue(catchUp.isLate(applied, 2 * LATE + 1));
        assertTrue(catchUp.isLate(999, 9 * LATE));
        assertFalse(catchUp.isLate(1_000, 9 * LATE));
    }

    @Test
    void whoHearsNothingIsNotLate() {
        catchUp.told(10, () -> applied, LATE);
        assertFalse(catchUp.isLate(applied, 100 * LATE));
    }
}
