package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Path;

/** Runs a script of the test resources, which uses pages in Chromium through {@code browser-agent.js}. */
final class BrowserScript {

    private BrowserScript() {}

    static void run(Installation installation, String scriptAndArguments) throws IOException {
        Path agent = Path.of("../tests/system/src/test/resources/sdk").toAbsolutePath();
        Path scripts = Path.of("src/test/resources").toAbsolutePath();
        installation.run(0, "cp '%s'/{package*.json,browser.js} '%s'/*.js .".formatted(agent, scripts));
        String shown =
                installation.run(0, "npm ci --ignore-scripts --no-audit --no-fund && node " + scriptAndArguments);
        assumeFalse(shown.contains("no Chromium"), "no Chromium is available for this machine");
        assertTrue(shown.contains("both pages agree"), shown);
    }
}
