package dev.skein.local.run;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedBuildTest {

    @TempDir
    private Path directory;

    @Test
    void withoutHistoryTheErrorNamesBothWaysOut() {
        String text = assertThrows(
                        IOException.class, () -> ReleasedBuild.fromHistory(directory, ReleasedBuild.LATEST, line -> {}))
                .getMessage();

        assertTrue(text.contains("git fetch --unshallow") && text.contains("--released-build"), text);
    }

    @Test
    void aTreeThatIsNotBuiltIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> ReleasedBuild.at(directory));
    }
}
