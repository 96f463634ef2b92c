package dev.skein.cli.options;

import dev.skein.core.text.Printable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --yes} of destructive commands, and the question that is asked without it. */
public final class Confirmation {

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /**
     * Shows on standard error what a command is about to do, and returns only if the user agrees.
     *
     * @param preview what would be removed, line by line
     * @param question for example {@code Delete 3 messages?}
     * @throws IllegalArgumentException if there is neither {@code --yes} nor a terminal
     * @throws IllegalStateException if the user declines
     */
    public void require(List<String> preview, String question) {
        PrintWriter err = spec.commandLine().getErr();
        preview.forEach(line -> err.println(Printable.escape(line)));
        err.flush();
        if (yes) {
            return;
        }
        if (!isInputTerminal()) {
            throw new IllegalArgumentException(
                    "--yes: not given (expected: --yes, or a terminal to confirm on); nothing was changed");
        }
        err.print(Printable.escape(question) + " This cannot be undone. [y/N] ");
        err.flush();
        if (!List.of("y", "yes").contains(readLine().strip().toLowerCase(Locale.ROOT))) {
            throw new IllegalStateException("cancelled; nothing was changed");
        }
    }

    /** {@code System.console()} alone is not enough: it is null whenever standard output is redirected. */
    @SuppressWarnings(
            "SystemConsoleNull") // where it is never null, the question reads the end of the input and declines
    private static boolean isInputTerminal() {
        try {
            String device = Files.readSymbolicLink(Path.of("/proc/self/fd/0")).toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException notLinux) {
            return System.console() != null;
        }
    }

    private static String readLine() {
        try {
            return Objects.requireNonNullElse(
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine(), "");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
