package dev.skein.systemtests.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.server.SkeinServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BalancerCommandIT {

    private SkeinServer node;

    @AfterEach
    void stop() {
        node.closeAtOnce();
    }

    @Test
    void settingsAreCheckedShownAndKeptAcrossARestart(@TempDir Path data) throws IOException {
        SmallConfig config = new SmallConfig(data, "a");
        node = config.start(0, "a");
        prints("", 0, "publish room first");
        prints("--moves-max 8 --dead-after 10m", 0, "balancer status");
        prints("movesMax: 0 (expected: 1 to 256)", 1, "balancer set --moves-max 0");
        prints("(expected: 5s to 30d)", 1, "balancer set --moves-max 2 --dead-after 1s");
        prints("--dead-after: soon (expected:", 2, "balancer set --dead-after soon");
        prints("(expected: --moves-max or --dead-after)", 2, "balancer set");
        prints("--moves-max 8 --dead-after 1h", 0, "balancer set --dead-after 1h");
        prints("balancer: paused", 0, "balancer pause");
        prints("not balanced", 1, "balancer status --wait");

        node.closeAtOnce();
        node = config.start(0, "a");
        prints("\"paused\":true,\"movesMax\":3,\"deadAfterMs\":3600000", 0, "balancer set --moves-max 3 --json");
        prints("balancer: paused", 0, "status");
        prints("\"paused\":false", 0, "balancer resume --json");
        prints("balancer: balanced", 0, "balancer status --wait 1m");
    }

    private void prints(String expected, int exitCode, String command) {
        StringWriter printed = new StringWriter();
        int actual = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                ("--endpoints " + node.clientAddress() + " " + command).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        assertTrue(printed.toString().contains(expected), printed::toString);
    }
}
