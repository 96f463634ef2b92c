package dev.skein.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The command end to end, at its smallest. The figures themselves are nobody's business here. */
@Tag("slow")
@Tag("long")
class BenchSystemTest {

    @TempDir
    private Path folder = Path.of("");

    @Test
    void measuresRoomsOnServersOfItsOwn() throws IOException {
        JsonNode report = measure("rooms");
        assertTrue(report.at("/rows/0/snapshots").asInt() >= 6, report::toString);
        assertTrue(report.at("/rows/0/pageP50Ms").asDouble() > 0, report::toString);
        assertTrue(report.at("/rows/0/deliveriesPerSec").asDouble() > 0, report::toString);

        assertFalse(report.get("tls").asBoolean());
        assertTrue(report.get("skeinJvm").asString().startsWith("c1 ("), report::toString);
    }

    @Test
    void measuresLatencyOverTls() throws IOException {
        JsonNode report = measure("latency", "--tls", "--rate=50");

        assertTrue(report.get("tls").asBoolean());
        assertEquals(50, report.at("/rows/0/ratePerSecond").asInt());
        assertTrue(report.at("/rows/0/deliveryP50Ms").asDouble() > 0, report::toString);
    }

    @Test
    void anAudienceAgreesWithTheHistoryAfterLosingAGateway() throws IOException {
        JsonNode row = runOnce("audience", "--shards=1", "--subscribers=40", "--seconds=1");

        assertTrue(row.get("storedPerViewer").asDouble() > 2, row::toString);
        assertTrue(row.get("bytesPerViewer").asDouble() > 0, row::toString);
        assertEquals(0, row.get("duplicates").asDouble(), row::toString);
    }

    @Test
    void otherUsersAreAnsweredBesideEachKindOfLoop() throws IOException {
        JsonNode row = runOnce("neighbour", "--seconds=1");

        assertTrue(row.get("publishSlowdown").asDouble() >= 1, row::toString);
    }

    @Test
    void participantsAreMeasuredInRoomsOfBothSizesAndInAList() throws IOException {
        JsonNode row = runOnce("participants", "--seconds=1", "--subscribers=200", "--channels=40");

        assertTrue(row.get("largeBySmallRoom").asDouble() > 0, row::toString);
        assertTrue(row.get("listByPage").asDouble() > 0, row::toString);
    }

    @Test
    void manyUsersReactInOneRoom() throws IOException {
        JsonNode row = runOnce("reactions", "--seconds=2", "--subscribers=20");

        assertTrue(row.get("msgsPerSec").asDouble() > 0, row::toString);
    }

    @Test
    void everySocketOfABroadcastGetsEveryMessage() throws IOException {
        JsonNode row = runOnce("broadcast", "--seconds=1", "--subscribers=20");

        assertTrue(row.get("deliveryP99Ms").asDouble() > 0, row::toString);
    }

    @Test
    void everyOperationOfAChatIsAnsweredOverTls() throws IOException {
        JsonNode row = runOnce("chat", "--tls", "--channels=1", "--warmup=0");

        assertEquals("connect", row.get("operation").asString());
        assertTrue(row.get("perSecond").asDouble() > 0, row::toString);
    }

    private JsonNode runOnce(String workload, String... more) throws IOException {
        Path json = folder.resolve("rows.json");
        Path data = folder.resolve("data");
        List<String> arguments = new ArrayList<>(List.of("--workload=" + workload, "--data=" + data, "--json=" + json));
        arguments.addAll(List.of("--quick", "--repeat=1"));
        arguments.addAll(List.of(more));

        assertEquals(0, BenchMain.commandLine().execute(arguments.toArray(String[]::new)));

        assertNothingIsLeftIn(data);
        return new ObjectMapper().readTree(json.toFile()).at("/rows/0");
    }

    /** Runs one workload, and checks what every row has. */
    private JsonNode measure(String workload, String... more) throws IOException {
        Path json = folder.resolve("rows.json");
        Path data = folder.resolve("data");
        List<String> arguments = new ArrayList<>(List.of("--workload=" + workload, "--data=" + data, "--json=" + json));
        arguments.addAll(List.of("--quick", "--durability=fsync", "--shards=1", "--channels=4"));
        arguments.addAll(List.of("--seconds=1", "--warmup=1", "--repeat=1"));
        arguments.addAll(List.of(more));

        assertEquals(0, BenchMain.commandLine().execute(arguments.toArray(String[]::new)));

        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertEquals(List.of(workload), report.get("rows").findValuesAsString("workload"));
        JsonNode row = report.at("/rows/0");
        assertEquals("fsync quorum", row.get("durability").asString());
        assertTrue(row.get("msgsPerSec").asDouble() > 0, row::toString);
        assertTrue(row.get("p50Ms").asDouble() > 0, row::toString);
        assertEquals(0, row.get("failed").asDouble(), row::toString);
        if (OS.LINUX.isCurrentOs()) {
            assertTrue(row.get("serverContextSwitchesPerMessage").asDouble() > 0, row::toString);
            assertTrue(row.get("serverIoCallsPerMessage").asDouble() > 0, row::toString);
            assertTrue(row.get("threads").size() > 1, row::toString);
        }
        assertNothingIsLeftIn(data);
        return report;
    }

    @Test
    void aWorkloadWithoutTlsGetsARowThatSaysSo() throws IOException {
        Path json = folder.resolve("rows.json");

        assertEquals(
                0,
                BenchMain.commandLine()
                        .execute("--workload=fanout-sockets", "--tls", "--json=" + json, "--data=" + folder));

        JsonNode row = new ObjectMapper().readTree(json.toFile()).at("/rows/0");
        assertEquals(0, row.get("runs").asInt());
        assertTrue(row.get("note").asString().contains("TLS"), row::toString);
    }

    @Test
    void refusesUnknownJvmSettings() {
        assertEquals(2, BenchMain.commandLine().execute("--jvm", "magic"));
    }

    @Test
    void theWorkloadAgeWritesCrashesAndReadsBack() throws IOException {
        Path json = folder.resolve("age.json");
        Path data = folder.resolve("data");

        int exit = BenchMain.commandLine()
                .execute("--workload=age", "--parts=storage", "--scale=0.0001", "--data=" + data, "--json=" + json);

        assertEquals(0, exit);
        JsonNode row = new ObjectMapper().readTree(json.toFile()).get("rows").get(0);
        assertEquals("met", row.get("verdict").asString(), row::toString);
        assertEquals(10_000, row.get("values").get("written").asLong());
        assertNothingIsLeftIn(data);
    }

    @Test
    void refusesAnUnknownPartOfAge() {
        assertEquals(2, BenchMain.commandLine().execute("--workload", "age", "--parts", "magic"));
    }

    @Test
    void refusesAnUnknownWorkloadWithTheKnownOnes() {
        assertEquals(2, BenchMain.commandLine().execute("--workload", "magic"));
    }

    private static void assertNothingIsLeftIn(Path data) throws IOException {
        try (Stream<Path> left = Files.list(data)) {
            assertEquals(List.of(), left.toList());
        }
    }
}
