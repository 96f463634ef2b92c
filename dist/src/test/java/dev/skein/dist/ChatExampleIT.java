package dev.skein.dist;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the example chat from the unpacked archive. */
@Tag("slow")
class ChatExampleIT {

    private static final int PORTS = 4;

    private Installation installation;
    private int port;
    private String run;

    @BeforeEach
    void install(@TempDir Path root) throws IOException {
        installation = Installation.unpack(root);
        assumeTrue(installation.run(0, "command -v npm || true").contains("npm"), "npm is not on the PATH");
        port = Ports.freeBlock(PORTS, new Random());
        run = "exec \"$INSTALLATION/share/examples/chat/run\" --port " + port + " --base-port " + (port + 1);
    }

    @Test
    void twoUsersChatOnOneNodeByKeyboardAlone() throws IOException {
        String url = "http://127.0.0.1:" + port + "/";
        installation.run(0, "touch started");
        try (Shell chat = installation.start(run)) {
            eventually(
                    Duration.ofMinutes(3),
                    () -> assertTrue(
                            chat.output().contains(url) || !chat.process().isAlive(), chat::output));
            chat.awaitOutput("The chat is at " + url);
            try {
                BrowserScript.run(installation, "chat-example-page.js " + url);
            } finally {
                chat.process().destroy();
                assertEquals(0, chat.waitForExit(), chat::output);
            }
        }
        for (int each = port; each < port + PORTS; each++) {
            assertFalse(Ports.isOpen("127.0.0.1:" + each), "port " + each + " is still open");
        }
        // Permissions alone would not stop root.
        assertEquals("", installation.run(0, "find \"$INSTALLATION\" -cnewer started"));
    }

    @Test
    void anArchiveWithoutTheClientSaysWhy() throws IOException {
        installation.run(0, "cd \"$INSTALLATION/share/client-js\" && chmod u+w . && rm -f skein-client-*.tgz");

        String shown = installation.run(1, run);

        assertTrue(shown.contains("not found (expected: an archive that was built with npm"), shown);
    }
}
