package dev.skein.systemtests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.skein.systemtests.model.nodes.Mismatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SequencesTest {

    @Test
    void aSeedDeterminesItsSequence() {
        assertEquals(Generator.sequence(7, 40), Generator.sequence(7, 40));
        assertNotEquals(Generator.sequence(7, 40), Generator.sequence(8, 40));
    }

    @Test
    void theSeedsOfTheBuildHaveEveryOperation() {
        List<Class<?>> missing = new ArrayList<>(List.of(Operation.class.getDeclaredClasses()));
        missing.removeIf(Class::isInterface);
        ModelIT.seeds().forEach(seed -> seed.sequence().forEach(step -> missing.remove(step.getClass())));
        assertEquals(List.of(), missing);
    }

    @Test
    void aFailureShrinksToTheStepsThatCauseIt() throws IOException {
        List<Operation> all = Generator.sequence(7, 60).stream().distinct().toList();
        List<Operation> cause = List.of(all.get(0), all.get(17), all.get(all.size() - 1));
        Shrinker.Runner runner = steps -> Optional.of(new Trial.Failure(steps, new Mismatch("wrong")))
                .filter(failure -> steps.containsAll(cause));
        Trial.Failure failure = runner.run(all).orElseThrow();

        assertEquals(cause, Shrinker.shrink(failure, runner, () -> true).sequence());
        assertEquals(all, Shrinker.shrink(failure, runner, () -> false).sequence());
    }
}
