package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@code sh} blocks of the README and the getting-started guide against the unpacked archive. An HTML comment
 * before a block directs it: {@code test: skip REASON}, {@code test: expect TEXT}, {@code test: background TEXT}
 * (continue once TEXT is printed) or {@code test: interrupt} (stop the background commands first).
 */
@Tag("slow")
class ManualCommandsIT {

    /** Blocks are separate scripts. These lines carry exported variables and the working directory to the next. */
    private static final String SESSION =
            """
            session="$HOME/session"
            if [ -f "$session" ]; then source "$session"; fi
            set -eo pipefail
            %s
            """;

    private static final String SAVE_SESSION = "\n{ export -p; printf 'cd %q\\n' \"$PWD\"; } > \"$session\"";

    @TempDir
    Path root;

    private Installation installation;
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
        if (Files.exists(root.resolve("user/.local/state/skein/cluster/cluster.json"))) {
            installation.run(0, "skein cluster down --wipe");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/getting-started.md", "docs/backends.md"})
    void theCommandsWork(String page) throws IOException {
        // The pages use the default ports. Their commands must never reach a node that somebody else runs there.
        assertTrue(Ports.isFree(7200, 4), "ports 7200 to 7203: in use (expected: no skein dev or local cluster)");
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

    private void run(CommandBlock block) throws IOException {
        if (block.marker("interrupt").isPresent()) {
            interrupt();
        }
        String script = SESSION.formatted(block.script());
        String output;
        if (block.marker("background").isPresent()) {
            Shell terminal = installation.start(script);
            terminals.push(terminal);
            terminal.awaitOutput(block.marker("background").orElseThrow());
            output = terminal.output();
        } else {
            output = installation.run(0, script + SAVE_SESSION);
        }
        String expected = block.marker("expect").orElse("");
        assertTrue(output.contains(expected), () -> "no " + expected + " in:\n" + output);
    }

    private void interrupt() {
        while (!terminals.isEmpty()) {
            terminals.pop().close();
        }
    }
}
