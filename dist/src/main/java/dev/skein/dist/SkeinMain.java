package dev.skein.dist;

import dev.skein.cli.SkeinCli;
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

    private SkeinMain() {}

    public static void main(String[] args) {
        SkeinCli.configureLogging();
        new ClusterDirectory(DataOption.defaultDirectory())
                .runningEndpoints()
                .ifPresent(endpoints -> System.setProperty(ClusterOptions.DEFAULT_ENDPOINTS_PROPERTY, endpoints));
        SkeinCli.runAndExit(commandLine(), args);
    }

    /** The command line, ready to execute. */
    public static CommandLine commandLine() {
        List<CommandLine> commands = new ArrayList<>();
        commands.add(new CommandLine(new DevMain()).setCommandName("dev"));
        commands.add(new CommandLine(new SkeinServerMain()).setCommandName("server"));
        commands.add(new CommandLine(new ClusterMain()));
        commands.addAll(ClusterMain.shortcuts());
        commands.add(new CommandLine(new DrillMain()));
        commands.add(completion());
        CommandLine skein = SkeinCli.commandLine(commands);
        skein.getCommandSpec()
                .usageMessage()
                .description("Runs, uses and operates Skein. To begin, start one node with `skein dev`.");
        return skein;
    }

    private static CommandLine completion() {
        CommandLine completion = new CommandLine(new AutoComplete.GenerateCompletion()).setCommandName("completion");
        completion
                .getCommandSpec()
                .usageMessage()
                .description(
                        "Prints the completion script for bash and zsh.", "Use it with: source <(skein completion)");
        return completion;
    }
}
