package dev.skein.systemtests.faults.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {

    @Test
    void theSeedDecidesEverything() {
        assertEquals(rounds(Scenario.all(), 7, 60), rounds(Scenario.all(), 7, 60));
        assertNotEquals(rounds(Scenario.all(), 7, 60), rounds(Scenario.all(), 8, 60));
    }

    @Test
    void atLeastThirtyPercentOfTheRoundsOverlapInEachScenario() {
        for (Scenario scenario : everyScenario()) {
            if (scenario.kinds().contains(FaultKind.QUIET_SPELL)) {
                continue;
            }
            long overlapping = rounds(List.of(scenario), 3, 100).stream()
                    .filter(PlannedRound::overlaps)
                    .count();
            assertTrue(overlapping >= 30, scenario.name() + ": " + overlapping);
        }
        assertTrue(rounds(Scenario.all(), 3, 100).stream()
                        .filter(PlannedRound::overlaps)
                        .count()
                >= 30);
    }

    @Test
    void eachKindOfFaultIsInSomeScenario() {
        Set<FaultKind> planned = EnumSet.noneOf(FaultKind.class);
        rounds(everyScenario(), 1, 100 * everyScenario().size())
                .forEach(round -> round.faults().forEach(fault -> planned.add(fault.kind())));

        UpgradeSchedule.rounds(3, 1).forEach(round -> round.faults().forEach(fault -> planned.add(fault.kind())));
        ChangeScenarios.rounds(ChangeScenarios.calm(), 3, 1)
                .forEach(round -> planned.add(round.faults().get(0).kind()));
        assertEquals(EnumSet.allOf(FaultKind.class), planned);
    }

    @Test
    void theFirstRandomRoundsHaveAQuietSpellAndALongOutageThatLeaveHalfOfTenMinutes() {
        for (long seed = -20; seed < 20; seed++) {
            List<PlannedRound> longOnes = rounds(List.of(Scenario.named("random")), seed, 12).stream()
                    .filter(PlannedRound::isLong)
                    .toList();

            assertEquals(2, longOnes.size());
            assertEquals(
                    List.of(FaultKind.QUIET_SPELL),
                    longOnes.get(0).faults().stream().map(PlannedFault::kind).toList());
            assertTrue(longOnes.get(0).endMillis() + longOnes.get(1).endMillis() <= 300_000);
        }
    }

    @Test
    void fiftyRandomRoundsRequireProgressUnderEachLongBadLink() {
        Set<FaultKind> required = EnumSet.noneOf(FaultKind.class);
        rounds(List.of(Scenario.named("random")), 3, 50).stream()
                .filter(round -> round.isSurvivable() && round.endMillis() == 60_000)
                .forEach(round -> required.add(round.faults().get(0).kind()));

        assertEquals(Set.copyOf(Scenario.LONG_BAD_LINKS.kinds()), required);
    }

    @Test
    void anUpgradeRollsBackOnlyWhileAReleasedNodeIsLeftAndEndsWithNone() {
        for (int nodes : new int[] {3, 6, 9}) {
            int released = nodes;
            for (PlannedRound round : UpgradeSchedule.rounds(nodes, 1)) {
                FaultKind step = round.faults().get(0).kind();
                if (step == FaultKind.UPGRADE_NODE) {
                    released--;
                } else if (step == FaultKind.ROLL_BACK_NODE) {
                    assertTrue(released++ > 0);
                }
            }
            assertEquals(0, released);
        }
    }

    @Test
    void neverTwoDamagedStoragesInARound() {
        for (PlannedRound round : rounds(Scenario.all(), 5, 1_000)) {
            long damages = round.faults().stream()
                    .filter(fault -> fault.kind().family() == FaultKind.Family.STORAGE)
                    .count();
            assertTrue(damages <= 1, round.toString());
        }
    }

    private static List<Scenario> everyScenario() {
        return Stream.concat(Scenario.all().stream(), Scenario.ofTheMachine().stream())
                .toList();
    }

    private static List<PlannedRound> rounds(List<Scenario> scenarios, long seed, int count) {
        Schedule schedule = new Schedule(scenarios, seed);
        return IntStream.rangeClosed(1, count).mapToObj(schedule::round).toList();
    }
}
