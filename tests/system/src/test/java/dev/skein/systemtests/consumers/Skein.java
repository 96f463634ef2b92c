package dev.skein.systemtests.consumers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.cli.SkeinCli;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;

/**
 * A finished run of the command line in this process.
 *
 * @param out the lines of standard output
 * @param err standard error
 */
record Skein(List<String> out, String err) {
    static Skein run(String endpoint, int exitCode, String command) {
        return run(endpoint, exitCode, command, Integer.MAX_VALUE);
    }

    /** Standard output fails after so many lines. */
    static Skein run(String endpoint, int exitCode, String command, int linesMax) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Writer limited = new Writer() {
            @Override
            public void write(char[] text, int offset, int length) throws IOException {
                if (out.toString()
                                .chars()
                                .filter(character -> character == '\n')
                                .count()
                        >= linesMax) {
                    throw new IOException("No space left on device");
                }
                out.write(text, offset, length);
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        int actual = SkeinCli.execute(
                new PrintWriter(limited),
                new PrintWriter(err),
                (command + " --timeout 30s --endpoints " + endpoint).split(" "));
        assertEquals(exitCode, actual, () -> out + "" + err);
        return new Skein(out.toString().lines().toList(), err.toString());
    }
}
