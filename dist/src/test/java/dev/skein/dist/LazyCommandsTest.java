package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class LazyCommandsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"--help", "pubish", "publish --help", "--region status history", "region kill", "dev --help"})
    void printsTheSameAsWithEveryCommandBuilt(String line) {
        List<String> arguments = List.of(line.split(" "));

        assertEquals(run(SkeinMain.commandLine(), arguments), run(SkeinMain.commandLine(arguments), arguments));
    }

    @Test
    void buildsOnlyTheCommandThatRuns() {
        assertEquals(
                Set.of("publish"),
                SkeinMain.commandLine(List.of("publish", "status", "hello"))
                        .getSubcommands()
                        .keySet());
    }

    private static String run(CommandLine skein, List<String> arguments) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        return skein.setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new)) + " " + text;
    }
}
