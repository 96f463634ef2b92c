package dev.skein.local.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code cluster up} reads the file of {@code --node-config}. */
class NodeConfigOptionTest {

    @TempDir
    Path directory;

    @Test
    void whatIsNoJsonNumberReachesTheNodeAsItWasWritten() throws IOException {
        assertEquals(
                Map.of("values", List.of("010", "off", "1_000", 8, true)),
                settings("values: [010, off, 1_000, 8, true]"));
    }

    @Test
    void aKeyNeedsAValue() {
        assertEquals(
                "--node-config: " + directory.resolve("node.yaml") + " (expected: keys that have values)",
                refusal("a:"));
    }

    @Test
    void aSyntaxErrorNamesItsLineAndQuotesNothing() {
        assertEquals(
                "--node-config: " + directory.resolve("node.yaml") + ", line 2 (expected: a YAML mapping)",
                refusal("a: 1\nb: @secret\n"));
    }

    private String refusal(String yaml) {
        return assertThrows(IllegalArgumentException.class, () -> settings(yaml))
                .getMessage();
    }

    private Map<String, Object> settings(String yaml) throws IOException {
        return UpCommand.settings(Files.writeString(directory.resolve("node.yaml"), yaml));
    }
}
