package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.check.RecoveryHolds.Acknowledged;
import dev.skein.local.check.RecoveryHolds.Evidence;
import dev.skein.local.check.RecoveryHolds.Followed;
import dev.skein.local.check.RecoveryHolds.Seen;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveryHoldsTest {

    private static final Seen SHARED = new Seen("c", 1, 1, "shared");
    private static final Seen LOST = new Seen("c", 1, 2, "lost");
    private static final Seen SECOND = new Seen("c", 2, 2, "second");
    private static final Seen THIRD = new Seen("c", 2, 3, "third");
    private static final long FENCED = 100;

    @Test
    void aPositionResumesOrIsReportedLost() {
        assertEquals(List.of(), resumed(SHARED, false, SECOND, THIRD));
        assertEquals(List.of(), resumed(LOST, true));
    }

    @Test
    void aSilentContinuationAStallAndAFalseLossAreFound() {
        List<Promise> expected = List.of(Promise.POSITIONS_HOLD);

        assertEquals(expected, resumed(LOST, false, THIRD));
        assertEquals(expected, resumed(LOST, false));
        assertEquals(expected, resumed(SHARED, false, THIRD));
        assertEquals(expected, resumed(SHARED, false, SECOND));
        assertEquals(expected, resumed(SHARED, true));
    }

    @Test
    void onlyAReceiptOfTheOldEpochBeforeTheFenceMayBeLost() {
        assertEquals(List.of(), acknowledged(LOST, FENCED - 1));
        assertEquals(List.of(Promise.OLD_VOTERS_FENCED), acknowledged(LOST, FENCED + 1));
        assertEquals(List.of(Promise.RECOVERY_KEEPS_HISTORY), acknowledged(new Seen("c", 2, 3, "other"), FENCED - 1));
    }

    private static List<Promise> resumed(Seen after, boolean lost, Seen... messages) {
        return broken(List.of(), List.of(new Followed("subscriber", "c", Optional.of(after), List.of(messages), lost)));
    }

    private static List<Promise> acknowledged(Seen message, long nanos) {
        return broken(List.of(new Acknowledged(message, nanos)), List.of());
    }

    private static List<Promise> broken(List<Acknowledged> receipts, List<Followed> subscriptions) {
        Evidence evidence = new Evidence(
                receipts,
                List.of(SHARED),
                subscriptions,
                List.of(),
                Map.of("c", List.of(SHARED, SECOND, THIRD)),
                FENCED);
        return RecoveryHolds.check(evidence).stream()
                .filter(verdict -> verdict.violations() > 0)
                .map(Verdict::promise)
                .toList();
    }
}
