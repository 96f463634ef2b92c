package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandBlockTest {

    @Test
    void findsShellBlocksWithTheirMarkers() {
        String page = """
                ```java
                ignored();
                ```
                <!-- test: interrupt -->
                <!-- test: expect two words -->
                ```sh
                one
                two
                ```
                ```bash
                three
                ```
                """;
        assertEquals(
                List.of(
                        new CommandBlock(6, "one\ntwo", Map.of("interrupt", "", "expect", "two words")),
                        new CommandBlock(10, "three", Map.of())),
                CommandBlock.parse(page.lines().toList()));
    }

    @Test
    void refusesUnknownAndStrayMarkers() {
        assertThrows(IllegalArgumentException.class, () -> CommandBlock.parse(List.of("<!-- test: skipp -->")));
        assertThrows(IllegalArgumentException.class, () -> CommandBlock.parse(List.of("<!-- test: skip -->", "")));
    }

    @Test
    void anOutputMayDifferInSpacingTimesAndOmittedParts() {
        CommandBlock block = CommandBlock.parse(
                        List.of("<!-- test: output -->", "```text", "1  2026-01-01T10:00:00Z  (a) ... z", "```"))
                .get(0);
        assertTrue(block.isPartOf("first\n1 2027-02-03T11:12:13.140Z (a) b c z"));
        assertFalse(block.isPartOf("2 2027-02-03T11:12:13.140Z (a) b c z"));
    }
}
