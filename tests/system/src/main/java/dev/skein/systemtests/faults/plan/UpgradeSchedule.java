package dev.skein.systemtests.faults.plan;

import static dev.skein.systemtests.faults.plan.FaultKind.KILL_ALL;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_RELEASED_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_UPGRADED_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.ROLL_BACK_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.SNAPSHOTS;
import static dev.skein.systemtests.faults.plan.FaultKind.TRANSFER_STORM;
import static dev.skein.systemtests.faults.plan.FaultKind.UPGRADE_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.WIPE_RELEASED_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.WIPE_UPGRADED_NODE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The rounds of a rolling upgrade, one step each. The seed decides only which nodes they hit. */
public final class UpgradeSchedule {

    private static final int STEP_MILLIS = 3_000;

    private UpgradeSchedule() {}

    public static List<PlannedRound> rounds(int nodes, long seed) {
        List<FaultKind> steps = new ArrayList<>();
        steps.addAll(List.of(SNAPSHOTS, UPGRADE_NODE, TRANSFER_STORM, KILL_RELEASED_NODE, KILL_UPGRADED_NODE));
        steps.addAll(Collections.nCopies(nodes - 2, UPGRADE_NODE));
        // One released node is left, so the feature level stays. The released build reads what this one wrote.
        steps.addAll(List.of(SNAPSHOTS, WIPE_RELEASED_NODE, ROLL_BACK_NODE, UPGRADE_NODE, UPGRADE_NODE));
        steps.addAll(List.of(SNAPSHOTS, WIPE_UPGRADED_NODE, KILL_ALL));

        Random random = new Random(seed);
        List<PlannedRound> rounds = new ArrayList<>();
        for (FaultKind step : steps) {
            PlannedFault fault = new PlannedFault(step, 0, STEP_MILLIS, random.nextLong());
            rounds.add(new PlannedRound(rounds.size() + 1, Scenario.UPGRADE.name(), List.of(fault)));
        }
        return rounds;
    }
}
