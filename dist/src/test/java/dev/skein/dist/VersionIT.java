package dev.skein.dist;

import static dev.skein.dist.Installation.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.router.RouterProcessMain;
import dev.skein.server.SkeinServerMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The version in the root pom is the only one. */
class VersionIT {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(classes = {SkeinCli.class, SkeinServerMain.class, RouterProcessMain.class})
    void aCommandAndItsJarReportTheVersion(Class<?> command) {
        String printed = new CommandLine(command).getCommandSpec().version()[0];
        assertTrue(printed.endsWith(" " + VERSION), printed);
        assertEquals(VERSION, command.getPackage().getImplementationVersion());
    }

    @Test
    void noFileNamesAnotherVersion() throws IOException {
        run(0, "'" + Path.of("../scripts/version").toAbsolutePath() + "' --check");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "core/pom.xml",
                "client-js/package-lock.json",
                "deploy/helm/skein/Chart.yaml",
                "deploy/compose/compose.yaml",
                "docs/deploying.md"
            })
    void aDifferenceIsFoundAndCorrected(String file) throws IOException {
        String copy = "tar -cf - -C '" + Path.of("..").toAbsolutePath() + "' %s | tar -xf -";
        run(0, copy.formatted("scripts pom.xml README.md client-js/package.json") + " && scripts/version 9.8.7");
        run(0, copy.formatted(file));

        assertTrue(run(1, "scripts/version --check").contains(file));
        run(0, "scripts/version 9.8.7 && scripts/version --check && scripts/version " + VERSION);
        assertEquals(Files.readString(Path.of("..", file)), Files.readString(directory.resolve(file)));
    }

    private String run(int exitCode, String script) throws IOException {
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", script).directory(directory.toFile());
        try (Shell shell = Shell.start(bash, Files.createTempFile(directory, "output", ".txt"))) {
            assertEquals(exitCode, shell.waitForExit(), shell.output());
            return shell.output();
        }
    }
}
