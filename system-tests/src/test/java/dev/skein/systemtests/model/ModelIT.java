package dev.skein.systemtests.model;

import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fixed seeds, which together have every kind of operation. {@code scripts/model} runs fresh ones. */
class ModelIT {

    static final int STEPS = 40;

    static LongStream seeds() {
        return LongStream.of(31_608, 553);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReaderAgreesWithTheModel(long seed, @TempDir Path directory) throws IOException {
        Trial.run(Generator.sequence(seed, STEPS), directory, Progress.timed())
                .ifPresent(failure -> fail(
                        "step %d: %s; to shrink it: scripts/model --seed %d --steps %d"
                                .formatted(failure.sequence().size(), failure.text(), seed, STEPS),
                        failure.cause()));
    }
}
