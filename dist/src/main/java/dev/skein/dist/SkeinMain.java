package dev.skein.dist;

import dev.skein.cli.SkeinCli;
import dev.skein.cli.Subcommand;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.local.command.ClusterMain;
import dev.skein.local.command.DataOption;
import dev.skein.local.command.DrillMain;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.server.SkeinServerMain;
import dev.skein.server.embedded.dev.DevMain;
import java.util.ArrayList;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;

/**
 * The {@code skein} command with all its subcommands. {@code bin/skein} starts {@code server} and {@code dev} directly,
 * on the server's class path; they are listed here for the help and the completion.
 */
public final class SkeinMain {

    private static final String COMPLETION = "completion";

    private SkeinMain() {}

    public static void main(String[] args) {
        SkeinCli.configureLogging();
        new ClusterDirectory(DataOption.defaultDirectory())
                .runningEndpoints()
                .ifPresent(endpoints -> System.setProperty(ClusterOptions.DEFAULT_ENDPOINTS_PROPERTY, endpoints));
        SkeinCli.runAndExit(commandLine(List.of(args)), args);
    }

    /** The command line, ready to execute. */
    public static CommandLine commandLine() {
        return withOnly(subcommands().stream().map(Subcommand::build).toList());
    }

    /** A command line that executes these arguments in the same way, and is faster to build. */
    static CommandLine commandLine(List<String> arguments) {
        return arguments.contains(COMPLETION)
                ? commandLine()
                : withOnly(Subcommand.neededFor(arguments, subcommands()));
    }

    private static List<Subcommand> subcommands() {
        List<Subcommand> commands = new ArrayList<>(SkeinCli.subcommands());
        commands.add(Subcommand.of(DevMain.class).named("dev"));
        commands.add(Subcommand.of(SkeinServerMain.class).named("server"));
        commands.add(Subcommand.of(ClusterMain.class));
        commands.addAll(ClusterMain.shortcuts());
        commands.add(Subcommand.of(DrillMain.class));
        commands.add(completion());
        return commands;
    }

    private static CommandLine withOnly(List<CommandLine> commands) {
        CommandLine skein = SkeinCli.withOnly(commands);
        skein.getCommandSpec()
                .usageMessage()
                .description("Runs, uses and operates Skein. To begin, start one node with `skein dev`.");
        return skein;
    }

    private static Subcommand completion() {
        List<String> description =
                List.of("Prints the completion script for bash and zsh.", "Use it with: source <(skein completion)");
        return new Subcommand(COMPLETION, description, () -> {
            CommandLine completion = new CommandLine(new AutoComplete.GenerateCompletion());
            completion.getCommandSpec().usageMessage().description(description.toArray(String[]::new));
            return completion;
        });
    }
}
