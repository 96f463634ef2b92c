package dev.skein.systemtests.faults.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeScenariosTest {

    @Test
    void upgradesEveryFounderBeforeItReplacesAny() {
        List<String> steps = ChangeScenarios.rounds(named("upgraded-faults", "add-node"), 2, 1).stream()
                .map(round -> round.faults().get(0).kind().word())
                .toList();

        assertEquals(List.of("upgrade-node", "upgrade-node", "replace-founder", "replace-founder", "add-node"), steps);
    }

    @Test
    void refusesScenariosThatCannotFollowOneAnother() {
        ChangeScenarios.checkOrder(named("follow", "replace-founders-faults", "swap-region"));
        for (List<Scenario> wrong : List.of(
                named("swap-region", "add-node"),
                named("add-node", "add-node-faults"),
                named("kill-node", "add-node"),
                named("upgraded", "new-addresses"),
                named("upgraded", "replace-founders"))) {
            assertThrows(IllegalArgumentException.class, () -> ChangeScenarios.checkOrder(wrong));
        }
    }

    private static List<Scenario> named(String... names) {
        return Stream.of(names).map(Scenario::named).toList();
    }
}
