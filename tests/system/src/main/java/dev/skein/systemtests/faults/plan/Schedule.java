package dev.skein.systemtests.faults.plan;

import dev.skein.systemtests.faults.plan.FaultKind.Family;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * What happens in which round, from a seed alone. Scenarios take turns. Every other round has two or three faults that overlap; of two that
 * damage storage, or that would have to wait for each other, one is left out: losing more disks than the survival goal allows proves nothing.
 */
public final class Schedule {

    private static final int LENGTH_MILLIS_MIN = 4_000;
    private static final int LENGTH_MILLIS_SPREAD = 6_000;
    private static final int BEGIN_MILLIS_SPREAD = 2_500;
    private static final int STEP_MILLIS = 3_000;
    private static final int STEP_LENGTH_MILLIS = 2_500;
    private static final int OVERLAPPING_EVERY = 2;
    private static final int FAULTS_MAX = 3;

    private static final int QUIET_MILLIS_MIN = 75_000;
    private static final int QUIET_MILLIS_SPREAD = 35_000;
    private static final int BAD_LINK_MILLIS = 60_000;
    private static final int OUTAGE_MILLIS_MIN = 120_000;
    private static final int OUTAGE_MILLIS_SPREAD = 60_000;

    /** Of every 30 turns of {@code random}, one is a quiet spell, one a long outage, and six have long bad links. */
    private static final int LONG_CYCLE_TURNS = 30;

    private static final int QUIET_TURN = 4;
    private static final int OUTAGE_TURN = 10;
    private static final List<Integer> BAD_LINK_TURNS = List.of(12, 15, 18, 21, 24, 27);

    private final List<Scenario> scenarios;
    private final long seed;

    public Schedule(List<Scenario> scenarios, long seed) {
        this.scenarios = List.copyOf(scenarios);
        this.seed = seed;
    }

    /** @param number from 1 */
    public PlannedRound round(int number) {
        Random random = new Random(seed * 1_000_003 + number);
        Scenario scenario = scenarios.get((number - 1) % scenarios.size());
        int turn = (number - 1) / scenarios.size();
        if (scenario.together()) {
            return new PlannedRound(number, scenario.name(), stepByStep(scenario.kinds(), random));
        }
        int badLink = scenario.isRandom() ? BAD_LINK_TURNS.indexOf(turn % LONG_CYCLE_TURNS) : -1;
        return badLink < 0
                ? round(number, scenario, turn, random)
                : round(
                        number,
                        Scenario.LONG_BAD_LINKS,
                        turn / LONG_CYCLE_TURNS * BAD_LINK_TURNS.size() + badLink,
                        random);
    }

    private PlannedRound round(int number, Scenario scenario, int turn, Random random) {
        List<PlannedFault> faults = new ArrayList<>();
        List<FaultKind> kinds = kinds(scenario, turn);
        // Each kind comes before any comes twice; the seed only decides where the turn begins.
        int first = Math.floorMod(new Random(seed).nextInt() + turn, kinds.size());
        faults.add(fault(kinds.get(first), 0, random));
        // A second fault would end the quiet.
        if (isOverlapping(number, turn) && kinds.get(first) != FaultKind.QUIET_SPELL) {
            int more = 1 + random.nextInt(FAULTS_MAX - 1);
            for (int i = 0; i < more; i++) {
                FaultKind kind =
                        scenario.company().get(random.nextInt(scenario.company().size()));
                if (goTogether(faults, kind)) {
                    faults.add(fault(kind, 500 + random.nextInt(BEGIN_MILLIS_SPREAD), random));
                }
            }
        }
        faults.sort(Comparator.comparingInt(PlannedFault::beginMillis));
        return new PlannedRound(number, scenario.name(), faults);
    }

    private List<FaultKind> kinds(Scenario scenario, int turn) {
        if (scenario.isRandom() && turn % LONG_CYCLE_TURNS == QUIET_TURN) {
            return List.of(FaultKind.QUIET_SPELL);
        }
        if (scenario.isRandom() && turn % LONG_CYCLE_TURNS == OUTAGE_TURN) {
            return List.of((seed + turn / LONG_CYCLE_TURNS) % 2 == 0 ? FaultKind.LONG_KILL : FaultKind.LONG_CUT);
        }
        return scenario.kinds();
    }

    /** Alternates over turns too, so that with an even number of scenarios none is always alone. */
    private boolean isOverlapping(int number, int turn) {
        int shift = scenarios.size() % OVERLAPPING_EVERY == 0 ? turn : 0;
        return (number + shift) % OVERLAPPING_EVERY == 0;
    }

    private static List<PlannedFault> stepByStep(List<FaultKind> kinds, Random random) {
        List<PlannedFault> faults = new ArrayList<>();
        List<FaultKind> beforeLast = kinds.subList(0, kinds.size() - 1);
        int whole = beforeLast.stream().mapToInt(Schedule::stepMillis).sum() + 2 * STEP_MILLIS;
        int begin = 0;
        for (FaultKind kind : kinds) {
            faults.add(new PlannedFault(kind, begin, begin == 0 ? whole : STEP_LENGTH_MILLIS, random.nextLong()));
            begin += stepMillis(kind);
        }
        return faults;
    }

    /** Until the next step. The nodes take their snapshots one after another, and a cold one needs seconds. */
    private static int stepMillis(FaultKind kind) {
        return kind == FaultKind.SNAPSHOTS ? 4 * STEP_MILLIS : STEP_MILLIS;
    }

    private static PlannedFault fault(FaultKind kind, int begin, Random random) {
        int length = switch (kind) {
            case QUIET_SPELL -> QUIET_MILLIS_MIN + random.nextInt(QUIET_MILLIS_SPREAD);
            case LONG_KILL, LONG_CUT -> OUTAGE_MILLIS_MIN + random.nextInt(OUTAGE_MILLIS_SPREAD);
            default ->
                Scenario.LONG_BAD_LINKS.kinds().contains(kind)
                        ? BAD_LINK_MILLIS
                        : LENGTH_MILLIS_MIN + random.nextInt(LENGTH_MILLIS_SPREAD);
        };
        return new PlannedFault(kind, begin, length, random.nextLong());
    }

    private static boolean goTogether(List<PlannedFault> faults, FaultKind kind) {
        for (PlannedFault fault : faults) {
            boolean same = fault.kind() == kind;
            boolean twoDisks = fault.kind().family() == Family.STORAGE && kind.family() == Family.STORAGE;
            boolean sameMachine = fault.kind().family() == Family.MACHINE && kind.family() == Family.MACHINE;
            boolean sameRequests = fault.kind().family() == Family.CONTROL && kind.family() == Family.CONTROL;
            if (same || twoDisks || sameMachine || sameRequests) {
                return false;
            }
        }
        return true;
    }
}
