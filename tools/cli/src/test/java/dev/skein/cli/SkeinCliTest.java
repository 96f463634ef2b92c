package dev.skein.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.output.Output;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SkeinCliTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void explainsItselfWithoutACommand() {
        assertEquals(2, run());
        assertTrue(err.toString().contains("COMMAND: none given"), err::toString);
        assertTrue(err.toString().contains("replay"), err::toString);
    }

    @ParameterizedTest
    @CsvSource({"namespaces, 'create, delete, list, update, usage'", "token, 'create, inspect'"})
    void aGroupWithoutACommandNamesItsCommands(String group, String commands) {
        assertEquals(2, run(group));
        assertTrue(err.toString().contains("(expected: one of " + commands + ")"), err::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish",
                "subscribe",
                "history",
                "channels",
                "namespaces",
                "keys",
                "status",
                "routes",
                "drain",
                "remove",
                "transfer",
                "dump",
                "replay",
                "certificates"
            })
    void everyCommandHasHelp(String command) {
        assertEquals(0, run(command, "--help"));
        assertTrue(out.toString().contains("Usage: skein " + command), out::toString);
    }

    @Test
    void namesABadShard() {
        assertEquals(2, run("transfer", "default-3", "us-a"));
        assertEquals(
                "skein: shard: default-3 (expected: namespace/number)",
                err.toString().strip());
    }

    @Test
    void namesABadPermissionBeforeItConnects() {
        for (String bad : List.of("publish", "=chat:*", "write=chat:*", "publish;subscribe=chat:*")) {
            assertEquals(2, run("keys", "create", "--allow", bad));
            assertTrue(err.toString().contains("--allow: " + bad + " (expected: permissions=channels"), err::toString);
        }
        assertEquals(2, run("keys", "create", "--allow", "publish=chat:*", "--streams", "-1"));
        assertTrue(err.toString().contains("--streams: -1 (expected: 0 or more)"), err::toString);
    }

    @Test
    void namesABadOptionOfTheEdgeBeforeItConnects() {
        assertEquals(2, run("namespaces", "alter", "chat", "--edge-publish", "EVERYBODY"));
        assertTrue(err.toString().contains("--edge-publish"), err::toString);
        assertTrue(err.toString().contains("SUBSCRIBED_USERS"), err::toString);
        assertEquals(2, run("namespaces", "create", "chat", "--edge-user-limited"));
    }

    @Test
    void tokensAreRevokedBySubjectOrByIdAndNotByBoth() {
        assertEquals(2, run("keys", "revoke-tokens"));
        assertEquals(2, run("keys", "revoke-tokens", "--subject", "a", "--id", "b"));
        assertTrue(err.toString().contains("(expected: one of them)"), err::toString);
    }

    @Test
    void namesABadEndpoint() {
        assertEquals(2, run("status", "--endpoints", "nowhere"));
        assertEquals(
                "skein: endpoints: nowhere (expected: host:port, the host an address or a name of letters, digits, '-' and '.')",
                err.toString().strip());
    }

    @Test
    void namesABadDuration() {
        assertEquals(2, run("publish", "room", "text", "--timeout", "soon"));
        assertTrue(err.toString().contains("--timeout: soon (expected: a duration such as"), err::toString);
    }

    @Test
    void namesABadChannelBeforeItConnects() {
        assertEquals(2, run("publish", "Bad Namespace:room", "text"));
        assertTrue(err.toString().contains("namespace: \"Bad Namespace\" (expected:"), err::toString);
    }

    @Test
    void failsWithOneLineWhenNothingIsReachable() {
        assertEquals(1, run("routes", "--endpoints", "127.0.0.1:1", "--timeout", "300ms"));
        assertTrue(err.toString().startsWith("skein: UNAVAILABLE"), err::toString);
        assertEquals(1, err.toString().lines().count());
    }

    @Test
    void namesWhatKeepsItFromSubscribingAndPublishing() {
        assertEquals(1, run("subscribe", "room", "--endpoints", "127.0.0.1:1", "--timeout", "2500ms"));
        assertTrue(err.toString().contains("not subscribed within 2500 ms; 127.0.0.1:1: "), err::toString);
        assertEquals(1, run("publish", "room", "text", "--endpoints", "127.0.0.1:1", "--timeout", "2500ms"));
        assertTrue(err.toString().contains("no session: 127.0.0.1:1: "), err::toString);
    }

    @Test
    void helpHasAShortFlagAndRealParameterNames() {
        assertHelp(SkeinCli.commandLine());
        assertFalse(out.toString().matches("(?s).*<arg\\d+>.*"), out::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--endpoints nowhere status",
                "--json --endpoints=nowhere --timeout 1s publish status text",
                "--endpoints nowhere namespaces --json list",
                "namespaces --endpoints nowhere create chat --retention-bytes 1GiB --edge-delta never"
            })
    void connectionOptionsMayComeFirst(String arguments) {
        assertEquals(2, run(arguments.split(" ")));
        assertTrue(err.toString().startsWith("skein: endpoints: nowhere"), err::toString);
    }

    @Test
    void aTextThatStartsLikeTheHelpFlagIsNotSwallowed() {
        assertEquals(2, run("publish", "room", "-hello"));
    }

    @Test
    void errorsEscapeWhatTheyQuote() {
        assertEquals(2, run("transfer", "a\u001b[2J", "us-a"));
        assertEquals(2, run("\u001b[2J"));
        assertFalse(err.toString().contains("\u001b[2J"), err::toString);
    }

    @Test
    void aReplayWithoutAValidLineFailsAndNamesTheSeparator(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("chat.csv"), "1,lobby,ann,hello there\n2,lobby,bob,hi\n");

        assertEquals(1, run("replay", file.toString(), "--endpoints", "127.0.0.1:1"));
        assertTrue(err.toString().contains("no valid line; line 1, line: fields separated by commas"), err::toString);
    }

    private void assertHelp(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        assertEquals(0, run((name + " -h").substring("skein ".length()).split(" ")), name);
        command.getSubcommands().values().forEach(this::assertHelp);
    }

    @Test
    void alignsTables() {
        List<String> lines = new Output.Table("NAME", "COUNT")
                .row("a", 5)
                .row("longer", 1234)
                .lines();
        assertEquals(List.of("NAME    COUNT", "a           5", "longer   1234"), lines);
    }

    private int run(String... arguments) {
        return SkeinCli.execute(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
