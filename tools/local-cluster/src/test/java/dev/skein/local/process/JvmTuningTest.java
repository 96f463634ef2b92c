package dev.skein.local.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmTuningTest {

    private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"always [madvise] never, true", "[always] madvise never, false", "always madvise [never], false"})
    void requestsHugePagesOnlyWhereTheyAreGivenOnRequest(String mode, boolean requested) throws IOException {
        Path file = Files.writeString(directory.resolve("enabled"), mode + "\n");

        assertEquals(requested, JvmTuning.flags(file).contains(HUGE_PAGES));
    }

    @Test
    void otherSystemsGetNoLinuxFlag() {
        assertFalse(JvmTuning.flags(directory.resolve("absent")).contains(HUGE_PAGES));
    }
}
