package dev.skein.systemtests.model;

import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed seeds, which together have every kind of operation. {@code scripts/model} runs fresh ones. */
class ModelIT {
    private static final Seed LONG = new Seed(31_608, 40);
    private static final Seed SHORT = new Seed(553, 14);

    record Seed(long number, int steps) {
        List<Operation> sequence() {
            return Generator.sequence(number, steps);
        }
    }

    static List<Seed> seeds() {
        return List.of(LONG, SHORT);
    }

    @Test
    @Tag("slow")
    void everyReaderAgreesWithTheModelInALongSequence(@TempDir Path directory) throws IOException {
        run(LONG, directory);
    }

    @Test
    void everyReaderAgreesWithTheModelThroughARecovery(@TempDir Path directory) throws IOException {
        run(SHORT, directory);
    }

    private static void run(Seed seed, Path directory) throws IOException {
        Trial.run(seed.sequence(), directory, Progress.timed())
                .ifPresent(failure -> fail(
                        "step %d: %s; to shrink it: scripts/model --seed %d --steps %d"
                                .formatted(failure.sequence().size(), failure.text(), seed.number(), seed.steps()),
                        failure.cause()));
    }
}
