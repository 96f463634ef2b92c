package dev.skein.systemtests.faults.plan;

import static dev.skein.systemtests.faults.plan.FaultKind.ADD_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.ADD_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.CHANGE_ADDRESS;
import static dev.skein.systemtests.faults.plan.FaultKind.CUT_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_ALL;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.MOVE_PUBLISHERS;
import static dev.skein.systemtests.faults.plan.FaultKind.PARTIAL_CUT;
import static dev.skein.systemtests.faults.plan.FaultKind.REMOVE_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.REPLACE_FOUNDER;
import static dev.skein.systemtests.faults.plan.FaultKind.SCALE_GATEWAYS;
import static dev.skein.systemtests.faults.plan.FaultKind.SPLIT_PUBLISHERS;
import static dev.skein.systemtests.faults.plan.FaultKind.UPGRADE_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.WIPED;

import dev.skein.core.Checks;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Scenarios that change the cluster under load. Their kinds are steps that run once and in order, however long that
 * takes. Their company is injected again and again during each change.
 */
public final class ChangeScenarios {

    /** Ends the name of a variant that kills nodes and cuts links during each change. */
    public static final String WITH_FAULTS = "-faults";

    private static final int STEP_MILLIS = 3_000;

    /** These steps are repeated for each founding node. */
    private static final Set<FaultKind> PER_FOUNDER = Set.of(UPGRADE_NODE, REPLACE_FOUNDER, CHANGE_ADDRESS);

    /** In the order in which they can follow one another on one cluster. */
    private static final List<Scenario> CALM = List.of(
            calm(
                    "upgraded",
                    "a cluster of the released build is upgraded, and loses its founders",
                    UPGRADE_NODE,
                    REPLACE_FOUNDER),
            calm(
                    "follow",
                    "publishers move to the last region, then split evenly; the home is auto",
                    MOVE_PUBLISHERS,
                    SPLIT_PUBLISHERS),
            calm("gateways", "a region goes from 1 to 3 to 1 gateways, and then to none", SCALE_GATEWAYS),
            calm(
                    "new-addresses",
                    "every founder restarts at a new address; then a kill -9 of everything",
                    CHANGE_ADDRESS,
                    KILL_ALL),
            calm(
                    "replace-founders",
                    "every founder is replaced; then a lost disk, and a kill -9 of everything",
                    REPLACE_FOUNDER,
                    WIPED,
                    KILL_ALL),
            calm("add-node", "a storage node joins and takes its share without a command", ADD_NODE),
            calm("swap-region", "another region is added, and the first is removed", ADD_REGION, REMOVE_REGION));

    private ChangeScenarios() {}

    private static Scenario calm(String name, String line, FaultKind... steps) {
        return new Scenario(name, line, List.of(steps), List.of(), false, Set.of());
    }

    /** Without their variants. */
    public static List<Scenario> calm() {
        return CALM;
    }

    /** A node that restarts at a new address is the one fault that the cluster has to survive. */
    static List<Scenario> all() {
        Stream<Scenario> disturbed = CALM.stream()
                .filter(scenario -> !scenario.kinds().contains(CHANGE_ADDRESS))
                .map(scenario -> new Scenario(
                        scenario.name() + WITH_FAULTS,
                        scenario.line(),
                        scenario.kinds(),
                        List.of(KILL_NODE, CUT_NODE, PARTIAL_CUT),
                        false,
                        Set.of()));
        return Stream.concat(CALM.stream(), disturbed).toList();
    }

    /** Refuses scenarios that cannot follow one another. */
    static void checkOrder(List<Scenario> scenarios) {
        List<String> order = CALM.stream().map(Scenario::name).toList();
        List<String> names = scenarios.stream().map(Scenario::name).toList();
        int previous = -1;
        for (String name : names) {
            int place = order.indexOf(name.replace(WITH_FAULTS, ""));
            Checks.check(place > previous, "scenario", names, "only changes, in the order " + String.join(", ", order));
            previous = place;
        }
        List<FaultKind> steps = scenarios.stream()
                .flatMap(scenario -> scenario.kinds().stream())
                .toList();
        int replacement = steps.indexOf(REPLACE_FOUNDER);
        Checks.check(
                replacement < 0 || steps.stream().skip(replacement + 1L).noneMatch(PER_FOUNDER::contains),
                "scenario",
                names,
                "none that needs the founders after they are replaced");
    }

    /** One round for each step. */
    public static List<PlannedRound> rounds(List<Scenario> scenarios, int founders, long seed) {
        Random random = new Random(seed);
        List<PlannedRound> rounds = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            for (FaultKind step : scenario.kinds()) {
                for (int i = 0; i < (PER_FOUNDER.contains(step) ? founders : 1); i++) {
                    PlannedFault fault = new PlannedFault(step, 0, STEP_MILLIS, random.nextLong());
                    rounds.add(new PlannedRound(rounds.size() + 1, scenario.name(), List.of(fault)));
                }
            }
        }
        return rounds;
    }
}
