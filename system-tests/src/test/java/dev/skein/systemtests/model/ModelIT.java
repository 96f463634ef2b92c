package dev.skein.systemtests.model;

import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fixed seeds, which together have every kind of operation. {@code scripts/model} runs fresh ones. */
class ModelIT {

    record Seed(long number, int steps) {
        List<Operation> sequence() {
            return Generator.sequence(number, steps);
        }
    }

    static List<Seed> seeds() {
        return List.of(new Seed(31_608, 40), new Seed(553, 14));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReaderAgreesWithTheModel(Seed seed, @TempDir Path directory) throws IOException {
        Trial.run(seed.sequence(), directory, Progress.timed())
                .ifPresent(failure -> fail(
                        "step %d: %s; to shrink it: scripts/model --seed %d --steps %d"
                                .formatted(failure.sequence().size(), failure.text(), seed.number(), seed.steps()),
                        failure.cause()));
    }
}
