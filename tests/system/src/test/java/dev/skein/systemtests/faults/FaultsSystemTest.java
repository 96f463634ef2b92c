package dev.skein.systemtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The conductor is green on a whole product and red on a broken one. Bounds on time are wide open here: they belong to quiet machines. */
@Tag("fixed-rate")
@Tag("slow")
@Tag("long")
class FaultsSystemTest {

    @TempDir
    private Path folder;

    @Test
    void everyPromiseIsKeptUnderFaultsThatOverlap() throws Exception {
        Path ledger = folder.resolve("ledger.md");

        int exit = faults("--scenario=kill-node,partition", "--seed=1", "--rounds=2", "--ledger=" + ledger);

        JsonNode report = report();
        assertEquals(0, exit, report.toPrettyString());
        assertEquals(2, report.get("rounds").asInt());
        assertTrue(report.get("overlapping").asDouble() >= 0.3, report.toString());
        assertTrue(report.get("acked").asInt() > 1_000, report.toString());
        assertTrue(Files.readString(ledger).contains("| runs | 1 |"));
        DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(folder.resolve("report.svg").toFile());
    }

    @Test
    void deliberateDefectsAreFoundByTheirCheckers() throws IOException {
        Path table = folder.resolve("table.json");

        int exit = MutationsMain.commandLine()
                .execute("--only=resume-off-by-one", "--data=" + folder.resolve("mutants"), "--json=" + table);

        JsonNode runs = new ObjectMapper().readTree(table.toFile());
        assertEquals(0, exit, runs.toPrettyString());
        assertEquals(1, runs.size());
        assertEquals("C9 RESUME_EXACT", runs.at("/0/checker").asString());
    }

    @Test
    void removedUsersNeitherWriteNorReadUnderCutsAndLeaderChanges() {
        int exit = faults("--scenario=participants", "--seed=1", "--rounds=4");

        assertEquals(0, exit, report().toPrettyString());
    }

    @Test
    void aRemovedUserWhoWritesOrReadsIsFound() throws IOException {
        Path table = folder.resolve("table.json");

        int exit = MutationsMain.commandLine()
                .execute(
                        "--only=removed-user-writes,removed-user-reads",
                        "--data=" + folder.resolve("mutants"),
                        "--json=" + table);

        assertEquals(0, exit, Files.readString(table));
    }

    @Test
    void refusesWhatItCannotDoWithoutStartingAnything() {
        assertEquals(2, faults("--scenario=flood"));
        assertEquals(2, faults("--regions=us,eu"));
        assertFalse(Files.exists(folder.resolve("run")));
    }

    private int faults(String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--data=" + folder.resolve("run"),
                "--json=" + folder.resolve("report.json"),
                "--recovery-max-ms=60000",
                "--standstill-max-ms=60000"));
        arguments.addAll(List.of(more));
        return FaultsMain.commandLine().execute(arguments.toArray(String[]::new));
    }

    private JsonNode report() {
        return new ObjectMapper().readTree(folder.resolve("report.json").toFile());
    }
}
