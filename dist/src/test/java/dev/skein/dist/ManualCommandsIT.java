package dev.skein.dist;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@code sh} blocks of the manual against the unpacked archive. {@code docs/testing.md} explains the markers. */
@Tag("slow")
class ManualCommandsIT {

    /** Blocks are separate scripts. These lines carry exported variables and the working directory to the next. */
    private static final String SESSION = """
            session="$HOME/session"
            if [ -f "$session" ]; then source "$session"; fi
            set -eo pipefail
            %s
            """;

    private static final String SAVE_SESSION = "\n{ export -p; printf 'cd %q\\n' \"$PWD\"; } > \"$session\"";

    private static final Pattern TRY_BODY = Pattern.compile("(try \\(.*\\{\\n)[^}]*");

    @TempDir
    Path root;

    private Installation installation;
    private String output = "";
    private final Deque<Shell> terminals = new ArrayDeque<>();

    @BeforeEach
    void install() throws IOException {
        installation = Installation.unpack(root);
        Path target = Files.createDirectories(installation.work().resolve("dist/target"));
        Files.copy(Installation.ARCHIVE, target.resolve(Installation.ARCHIVE.getFileName()));
    }

    @AfterEach
    void stopEverything() throws IOException {
        interrupt();
        // A page that starts a process in the background writes its id to a file.
        installation
                .run(0, "cat */*.pid 2> /dev/null || true")
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(process -> process.info().commandLine().orElse("").contains(root.toString()))
                .forEach(ProcessHandle::destroyForcibly);
        if (Files.exists(root.resolve("user/.local/state/skein/cluster/cluster.json"))) {
            installation.run(0, "skein cluster down --wipe");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/getting-started.md",
                "docs/java-client.md",
                "docs/backends.md",
                "docs/deleting.md",
                "docs/backup.md",
                "docs/tenants.md",
                "docs/tutorial-production.md"
            })
    void theCommandsWork(String page) throws IOException {
        // The pages use the default ports. Their commands must never reach a node that somebody else runs there.
        eventually(() -> assertTrue(
                Ports.isFree(7200, 22), "ports 7200 to 7221: in use (expected: no skein dev or local cluster)"));
        runBlocks(page);
    }

    private void runBlocks(String page) throws IOException {
        List<CommandBlock> blocks = CommandBlock.parse(Files.readAllLines(Path.of("..", page))).stream()
                .filter(block -> block.marker("skip").isEmpty())
                .toList();
        assertFalse(blocks.isEmpty(), page + " has no commands");
        for (CommandBlock block : blocks) {
            try {
                run(block);
            } catch (AssertionError failed) {
                throw new AssertionError(page + ":" + block.line() + ": " + failed.getMessage(), failed);
            }
        }
    }

    @Test
    void theChatTutorialWorksInABrowser() throws IOException {
        assumeTrue(installation.run(0, "command -v npm || true").contains("npm"), "npm is not on the PATH");
        theCommandsWork("docs/tutorial-chat.md");

        BrowserScript.run(installation, "tutorial-page.js");
    }

    @Test
    void privateRoomsAndTheRecipesThatBuildOnThemWork() throws IOException {
        assumeTrue(installation.run(0, "command -v npm || true").contains("npm"), "npm is not on the PATH");
        theCommandsWork("docs/private-rooms.md");

        runBlocks("docs/conversations.md");
        runBlocks("docs/importing.md");
        runBlocks("docs/recipes.md");
    }

    private void run(CommandBlock block) throws IOException {
        if (block.marker("output").isPresent()) {
            assertTrue(block.isPartOf(output), () -> "the command printed:\n" + output);
            return;
        }
        if (block.marker("statements").isPresent()) {
            output = runInTryBlock(block.marker("statements").orElseThrow(), block.script());
            return;
        }
        if (block.marker("interrupt").isPresent()) {
            interrupt();
        }
        String script = SESSION.formatted(block.marker("file")
                .map(name -> "cat > " + name + " << 'END_OF_FILE'\n" + block.script() + "\nEND_OF_FILE")
                .orElse(block.script()));
        if (block.marker("background").isPresent()) {
            Shell terminal = installation.start(script + "wait");
            terminals.push(terminal);
            terminal.awaitOutput(block.marker("background").orElseThrow());
            output = terminal.output();
        } else {
            output = installation.run(0, script + SAVE_SESSION);
        }
        String expected = block.marker("expect").orElse("");
        assertTrue(output.contains(expected), () -> "no " + expected + " in:\n" + output);
    }

    private String runInTryBlock(String program, String statements) throws IOException {
        Matcher body = TRY_BODY.matcher(Files.readString(installation.work().resolve(program)));
        assertTrue(body.find(), program + " has no try block");
        Files.writeString(
                installation.work().resolve("Example.java"),
                body.replaceFirst("$1" + Matcher.quoteReplacement(statements)));
        return installation.run(0, SESSION.formatted("java Example.java"));
    }

    private void interrupt() {
        while (!terminals.isEmpty()) {
            terminals.pop().close();
        }
    }
}
