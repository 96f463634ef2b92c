package dev.skein.cli.options;

import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that only has subcommands. Without one, it names them. */
public abstract class CommandGroup implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public final void run() {
        String names = spec.subcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        throw new ParameterException(spec.commandLine(), "COMMAND: none given (expected: one of " + names + ")");
    }
}
