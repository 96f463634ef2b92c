package dev.skein.systemtests.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Change;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.server.SkeinServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The command line in a shell with the C locale and a small heap, against a real node. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class CommandLineSystemTest {

    private static final String FUNCTIONS = """
            set -o pipefail
            as_launcher=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
            run() { "$JAVA" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${as_launcher[@]}" "$@"; }
            skein() { run dev.skein.cli.SkeinCli "$@"; }
            """;

    @TempDir
    private static Path directory;

    private static SkeinServer node;
    private static SkeinClient client;

    private record Result(int exitCode, String out, String err) {}

    @BeforeAll
    static void start() throws IOException {
        node = new SmallConfig(directory, "a").start(0, "a");
        client = SkeinClient.builder().endpoints(node.clientAddress()).build();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.closeAtOnce();
    }

    @Test
    void linesKeepTheirBytesAndAreBatchedBySize() throws Exception {
        Files.writeString(directory.resolve("long"), ("x".repeat(8_000) + "\r\n").repeat(130));

        Result result = shell(
                "{ printf '\\xef\\xbb\\xbfa\\xff\\0\\r\\n'; cat long; } > in; skein publish lines --expected-last-serial 0 < in");

        assertEquals(0, result.exitCode(), result::err);
        assertEquals(131, stored("lines").size());
        assertArrayEquals(
                new byte[] {'a', -1, 0}, stored("lines").get(0).payload().toByteArray());
        assertEquals(8_000, stored("lines").get(130).payload().size());
    }

    @Test
    void blankLinesAreSkippedWhereJsonIsRequiredAndARefusalNamesItsLine() throws Exception {
        assertEquals(
                0,
                embedded("namespaces create json --shards 1 --payload JSON".split(" "))
                        .exitCode());
        Files.writeString(directory.resolve("good"), "1\r\n \r\n2\r\n\r\n");
        Files.writeString(directory.resolve("bad"), "1\n\n".repeat(600) + "{oops\n");

        Result result =
                shell("skein publish json:good < good && skein publish blank < good && skein publish json:bad < bad");

        assertEquals(
                List.of("1", "2"),
                stored("json:good").stream().map(Message::text).toList());
        assertEquals(4, stored("blank").size());
        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains("line 1201: payload: invalid JSON at column"), result::err);
    }

    @Test
    void foldedAppendsAreJsonWhereJsonIsRequired() {
        assertEquals(
                0,
                embedded("namespaces create bot --shards 1 --payload JSON --changes".split(" "))
                        .exitCode());
        client.publish("bot:a", OutgoingMessage.of("\"Try\"")).join();
        client.publish("bot:a", OutgoingMessage.of(" \" this\"\n").withChange(Change.append(1)))
                .join();
        assertTrue(embedded("history", "bot:a", "--folded").out().contains("\"Try this\""));

        client.publish("bot:a", OutgoingMessage.of("{}").withChange(Change.append(1)))
                .join();
        assertTrue(embedded("history", "bot:a", "--folded").out().contains("[\"Try\",\" this\",{}]"));
    }

    @Test
    void aFileComesBackByteForByte() throws Exception {
        Files.write(directory.resolve("binary"), new byte[] {-17, -69, -65, '\r', '\n', -1, 0, '\n'});
        assertEquals(
                0, embedded("publish", "file", "--file", directory + "/binary").exitCode());

        Result result = shell("skein history file --raw | cmp - binary");

        assertEquals(0, result.exitCode(), result::toString);
    }

    @Test
    void endlessInputIsRefusedWithTheLimit() throws Exception {
        assertEquals(
                new Result(1, "", "skein: line 1: too long (expected: at most 512KiB)\n"),
                shell("skein publish endless < /dev/zero"));
        assertEquals(
                new Result(1, "", "skein: /dev/zero: too large (expected: at most 512KiB)\n"),
                embedded("publish", "endless", "--file", "/dev/zero"));
        assertEquals(1, embedded("replay", "/dev/zero").exitCode());
    }

    @Test
    void anArgumentThatCannotBeDecodedIsRefused() throws Exception {
        Result result = shell("skein publish undecodable $'J\\xc3\\xb6rg'");

        assertEquals(2, result.exitCode());
        assertTrue(result.err().startsWith("skein: argument 3: cannot be decoded"), result::err);
    }

    @Test
    void jsonIsUtf8AndASubscriptionEndsWithItsReaderOnAQuietChannel() throws Exception {
        client.blocking().publish("quiet", OutgoingMessage.of("Jörg"));

        // The reader takes the last line that there is, so no later write can notice that it has left.
        Result result = shell("skein subscribe quiet --since '10m ago' --json | head -2");

        assertTrue(result.out().contains("\"text\":\"Jörg\""), result::toString);
        assertEquals("", result.err());
    }

    @Test
    void aWriteErrorIsAFailure() throws Exception {
        Result result = shell("skein subscribe unwritten > /dev/full");

        assertEquals(new Result(1, "", "skein: cannot write to standard output: No space left on device\n"), result);
    }

    @Test
    void aTextThatStartsWithAnAtSignIsNotAFile() throws IOException {
        String text = "@" + Files.writeString(directory.resolve("name"), "secret words");

        assertEquals(0, embedded("publish", "mention", text).exitCode());
        assertEquals(
                List.of(text), stored("mention").stream().map(Message::text).toList());
    }

    @Test
    void historySaysWhenThereIsMore() {
        assertEquals(0, embedded(("publish many" + " m".repeat(130)).split(" ")).exitCode());

        assertTrue(embedded("history", "many").err().contains("use --all, or continue with --from-serial 101"));
        assertEquals(130, embedded("history", "many", "--all").out().lines().count());
        assertEquals("", embedded("history", "many", "--limit", "130").err());
        assertEquals(
                "", embedded("history", "many", "--limit", "130", "--backward").err());
    }

    @Test
    void namespacesTakeSizesAndShowRetention() {
        Result created =
                embedded("namespaces create kept --shards 1 --retention-bytes 1GiB --retention-age 1h30m".split(" "));

        assertEquals(0, created.exitCode(), created::err);
        assertTrue(embedded("namespaces", "list").out().contains("90m, 1GiB per channel"));
    }

    @Test
    void aServerThatCannotExtractItsNativeLibraryNamesTheDirectoryAndTheRemedy() throws Exception {
        Path own = Files.createDirectory(directory.resolve("native"));
        Files.writeString(own.resolve("node.yaml"), new SmallConfig(own, "a").text(0, "a"));

        Result result =
                shell("ROCKSDB_SHAREDLIB_DIR=absent run dev.skein.server.SkeinServerMain --config native/node.yaml");

        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains("absent is not a directory; set ROCKSDB_SHAREDLIB_DIR to"), result::err);
        assertFalse(Files.exists(own.resolve("n0")));
    }

    private static List<Message> stored(String channel) {
        return client.blocking()
                .history(HistoryQuery.oldestFirst(channel).withLimit(1_000))
                .messages();
    }

    private static Result embedded(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of("--endpoints", node.clientAddress()));
        all.addAll(List.of(arguments));
        int exitCode = SkeinCli.execute(new PrintWriter(out), new PrintWriter(err), all.toArray(String[]::new));
        return new Result(exitCode, out.toString(), err.toString());
    }

    private static Result shell(String script) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", FUNCTIONS + script)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        builder.environment()
                .putAll(Map.of(
                        "LC_ALL", "C",
                        "JAVA",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                        "CLASSPATH", System.getProperty("java.class.path"),
                        "SKEIN_ENDPOINTS", node.clientAddress()));
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS), "still running: " + script);
            return new Result(process.exitValue(), Files.readString(out, UTF_8), Files.readString(err, UTF_8));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
