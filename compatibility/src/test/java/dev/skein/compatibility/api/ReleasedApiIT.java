package dev.skein.compatibility.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** This build has every name that the last release had. Additions are allowed. */
class ReleasedApiIT {
    private static final Path BASELINES = Path.of("baselines");

    @TestFactory
    Stream<DynamicTest> keepsEveryRecordedName(@TempDir Path work) throws Exception {
        return ApiLists.capture(Path.of(".."), BASELINES, work).entrySet().stream()
                .map(list -> dynamicTest(list.getKey(), () -> check(list.getKey(), list.getValue())));
    }

    private static void check(String file, Set<String> present) throws IOException {
        List<String> recorded = Files.readAllLines(BASELINES.resolve(file));
        assertFalse(recorded.isEmpty(), file + " is empty");
        assertEquals(
                List.of(),
                recorded.stream().filter(line -> !present.contains(line)).toList(),
                "lines of compatibility/baselines/" + file + " that this build lacks");
    }
}
