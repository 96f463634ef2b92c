package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import dev.skein.cli.SkeinCli;
import dev.skein.client.BlockingRooms;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.ListedRoom;
import dev.skein.client.Mentions;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.Totals;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import dev.skein.wire.RoomChanges;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code skein import} and {@code skein export}. */
@Timeout(120)
class TransferIT {
    private static final String LINES = """
        {"type":"room","room":"plans","open":true,"slowModeMs":1000,"description":{"name":"Plans"}}
        {"type":"participant","room":"plans","user":"ann","role":"owner"}
        {"type":"participant","room":"plans","user":"bob"}
        {"type":"participant","room":"plans","user":"eve","role":"banned"}
        {"type":"message","room":"plans","id":"b","user":"bob","time":"2024-03-01T00:00:00Z","data":2,"thread":"a"}
        {"type":"message","room":"plans","id":"a","user":"ann","time":"2024-01-01T00:00:00Z","data":1,"pinned":true}
        {"type":"message","room":"plans","id":"c","user":"ann","time":"2024-05-01T00:00:00Z","data":3,\
        "mentions":["bob"],"edited":"2024-05-02T00:00:00Z"}
        {"type":"reaction","room":"plans","message":"a","user":"bob","reaction":"+1"}
        {"type":"room","room":"pair","direct":["ann","bob"]}
        {"type":"message","room":"pair","id":"a","user":"bob","time":"2024-06-01T00:00:00Z","data":4}
        """;

    private static EmbeddedCluster cluster;
    private static SkeinClient client;
    private static String endpoint;
    private static int namespaces;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        TestNodes nodes = new TestNodes(data, "[{name: default, shards: 1}]", "us");
        cluster = nodes.start();
        endpoint = nodes.client("us");
        client = SkeinClient.builder().endpoints(endpoint).build();
        eventually(() -> client.blocking().publish("ready", OutgoingMessage.of("1")));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void importedMessagesKeepTheirTimesAndAreNotUnread() throws IOException {
        String namespace = namespace();

        assertEquals(
                "imported 4 messages into 2 rooms; 0 were there already; skipped: 0\n", importText(namespace, LINES));

        FoldedQuery plans = FoldedQuery.newest(namespace + ":plans");
        FoldedMessage first = client.blocking().foldedHistory(plans).messages().getFirst();
        assertEquals(Instant.parse("2024-01-01T00:00:00Z"), first.message().time());
        assertTrue(first.message().imported());
        assertEquals(
                Instant.parse("2024-03-01T00:00:00Z"),
                first.replies().orElseThrow().lastTime());
        assertEquals(List.of("1"), texts(plans.withPinned()));
        assertEquals(List.of("2"), texts(plans.withThread(first.serial())));
        assertEquals(
                List.of("3"),
                texts(plans.withAt(Instant.parse("2024-02-01T00:00:00Z")).withLimit(1)));
        BlockingRooms ofBob = client.blocking().rooms().forUser("bob");
        assertEquals(
                List.of(Instant.parse("2024-06-01T00:00:00Z"), Instant.parse("2024-05-01T00:00:00Z")),
                ofBob.list(RoomQuery.of(namespace).fromLeaders()).rooms().stream()
                        .map(ListedRoom::activity)
                        .toList());
        assertEquals(new Totals(0, 0, 0, false, false), ofBob.totals(namespace));
    }

    @Test
    void anImportOfAnExportGivesTheSameExport() throws IOException {
        String source = namespace();
        String target = namespace();
        importText(source, LINES);
        String exported = export(source);

        importText(target, exported);

        assertEquals(exported, export(target));
        assertEquals(
                List.of(true, true, true, true),
                Stream.of("banned", "pinned", "edited", "+1")
                        .map(exported::contains)
                        .toList());
        assertEquals(
                1,
                export(source + ":plans --user bob")
                        .lines()
                        .filter(line -> line.contains("\"data\""))
                        .count());
    }

    @Test
    void anExportKeepsOddJsonAndConversationsThatBothHaveLeft() throws IOException {
        String source = namespace();
        String target = namespace();
        importText(source, LINES);
        BlockingRooms rooms = client.blocking().rooms();
        String direct = RoomChanges.directName("ann", "bob");
        rooms.change(source + ":plans", RoomChange.update().withDescription("{\"a\":1,\"a\":2}"));
        List<String> odd = List.of("\"\\ud83d \uD83D\uDE00\"", "[".repeat(128) + "]".repeat(128));
        odd.forEach(text -> client.blocking().publish(source + ":plans", OutgoingMessage.of(text)));
        rooms.forUser("bob").block(source, "ann");
        List.of("ann", "bob").forEach(user -> rooms.forUser(user).change(source + ":" + direct, RoomChange.leave()));

        importText(target, export(source));

        assertEquals(odd, texts(FoldedQuery.newest(target + ":plans").withLimit(2)));
        assertEquals(List.of("4"), texts(FoldedQuery.newest(target + ":" + direct)));
        assertTrue(rooms.forUser("bob").describe(target + ":" + direct).blocking());
    }

    @Test
    void aSecondRunAddsOnlyWhatIsMissing() throws IOException {
        String namespace = namespace();
        importText(namespace, LINES.lines().limit(6).collect(Collectors.joining("\n")));

        assertEquals(
                "imported 2 messages into 2 rooms; 2 were there already; skipped: 0\n", importText(namespace, LINES));
        assertEquals(List.of("1", "3"), texts(FoldedQuery.newest(namespace + ":plans")));
    }

    @Test
    void aDryRunAndAMalformedFileWriteNothing() throws IOException {
        String namespace = namespace();
        Path good = Files.writeString(directory.resolve("good.jsonl"), "\uFEFF" + LINES.replace("\n", "\r\n"));
        Path bad = Files.writeString(directory.resolve("bad.jsonl"), LINES + "{\"type\":\"room\",\"rom\":\"x\"}");

        assertTrue(skein(0, "import " + namespace + " " + good + " --dry-run").startsWith("would import 4 messages"));
        assertTrue(skein(2, "import " + namespace + " " + bad).contains("line 11"));

        assertEquals("", export(namespace));
    }

    @Test
    void aRoomThatIsInUseIsSkipped() throws IOException {
        String namespace = namespace();
        client.blocking().rooms().forUser("zoe").change(namespace + ":plans", RoomChange.create());

        assertTrue(skein(1, "import " + namespace + " " + Files.writeString(directory.resolve("in.jsonl"), LINES))
                .contains("skipped " + namespace + ":plans: "));
        assertEquals(List.of(), texts(FoldedQuery.newest(namespace + ":plans")));
    }

    @Test
    void aSlackExportGivesNamesThreadsAndReactions() throws IOException {
        String namespace = namespace();
        Map<String, String> files = Map.of(
                "users.json", "[{'id':'U1','name':'ann'},{'id':'U2','name':'bob'}]",
                "channels.json", "[{'name':'dev','creator':'U1','members':['U1','U2'],'topic':{'value':'Builds'}}]",
                "dev/2024-01-01.json",
                        "[{'user':'U2','ts':'1704067100.000100','subtype':'channel_join'},"
                                + "{'user':'U1','ts':'1704067200.000100','text':'<@U2> a &lt; b','reactions':[{'name':'eyes','users':['U2']}]}]",
                "dev\\2024-01-02.json",
                        "[{'ts':'1704153600.5','thread_ts':'1704067200.000100','attachments':[{'fallback':'yes'}]}]");
        Path file = directory.resolve("slack.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (var each : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(each.getKey()));
                zip.write(each.getValue().replace('\'', '"').getBytes(UTF_8));
            }
        }

        assertTrue(skein(0, "import " + namespace + " " + file).contains("a notice of Slack: channel_join"));

        FoldedMessage only = Iterables.getOnlyElement(client.blocking()
                .foldedHistory(FoldedQuery.newest(namespace + ":dev"))
                .messages());
        assertEquals("{\"text\":\"@bob a < b\"}", only.text());
        assertEquals(Mentions.of("bob"), only.message().mentions());
        assertEquals(List.of(new FoldedMessage.Reaction(":eyes:", 1, false)), only.reactions());
        assertEquals(
                List.of("{\"text\":\"yes\"}"),
                texts(FoldedQuery.newest(namespace + ":dev").withThread(only.serial())));
    }

    @Test
    void ageRetentionUsesTheOriginalTimes() throws IOException {
        String namespace = namespace();
        importText(namespace, LINES);
        client.blocking().publish(namespace + ":plans", OutgoingMessage.of("5"));

        skein(0, "namespaces update " + namespace + " --retention-age 30d");

        eventually(() -> assertEquals(List.of("5"), texts(FoldedQuery.newest(namespace + ":plans"))));
        OutgoingMessage late = OutgoingMessage.of("6").withTime(Instant.now().minusSeconds(3_600));
        assertEquals(
                Reason.INVALID_ARGUMENT,
                assertThrows(SkeinException.class, () -> client.blocking().publish(namespace + ":plans", late))
                        .reason());
    }

    private static String namespace() {
        String name = "chat" + namespaces++;
        skein(0, "namespaces create " + name + " --shards 1 --preset chat --participants");
        return name;
    }

    private String importText(String namespace, String lines) throws IOException {
        return skein(0, "import " + namespace + " " + Files.writeString(directory.resolve("in.jsonl"), lines))
                .replaceAll(".* messages read, .*\n", "");
    }

    private String export(String what) throws IOException {
        Path file = directory.resolve("out.jsonl");
        Files.deleteIfExists(file);
        skein(0, "export " + what + " " + file);
        return Files.readString(file);
    }

    private static List<String> texts(FoldedQuery query) {
        return client.blocking().foldedHistory(query).messages().stream()
                .map(FoldedMessage::text)
                .toList();
    }

    private static String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed), new PrintWriter(printed), (command + " --endpoints " + endpoint).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }
}
