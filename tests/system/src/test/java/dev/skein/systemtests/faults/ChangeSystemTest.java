package dev.skein.systemtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The shortest change scenario. Its time limits are wide, because they belong to quiet machines. */
@Tag("fixed-rate")
@Tag("slow")
@Tag("long")
class ChangeSystemTest {

    @Test
    void aNewNodeTakesItsShareUnderLoadWithoutACommand(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("report.json");

        int exit = FaultsMain.commandLine()
                .execute(
                        "--scenario=add-node",
                        "--shards=6",
                        "--rate=40",
                        "--seed=1",
                        "--slack=30",
                        "--recovery-max-ms=60000",
                        "--data=" + folder.resolve("run"),
                        "--json=" + file);

        JsonNode report = new ObjectMapper().readTree(file.toFile());
        assertEquals(0, exit, report.toPrettyString());
        assertTrue(report.findValuesAsString("rule").containsAll(List.of("C25", "C26")), report.toString());
    }
}
