package dev.skein.local.command;

import dev.skein.local.run.Runs;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code --data}: the directory of the local cluster. A top-level command has it, and its subcommands inherit it. */
public final class DataOption {

    private static final String NAME = "--data";

    @Option(
            names = NAME,
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "The cluster's configuration, logs and data. Default: SKEIN_DATA, or SKEIN_STATE/cluster.")
    @Nullable
    Path data;

    /** The directory that a command was given, or else the default. */
    static Path of(CommandSpec command) {
        Path given = command.findOption(NAME).getValue();
        return Objects.requireNonNullElseGet(given, DataOption::defaultDirectory);
    }

    public static Path defaultDirectory() {
        String variable = System.getenv().getOrDefault("SKEIN_DATA", "");
        return variable.isEmpty() ? Runs.stateDirectory().resolve("cluster") : Path.of(variable);
    }
}
