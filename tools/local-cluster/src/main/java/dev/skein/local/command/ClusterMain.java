package dev.skein.local.command;

import dev.skein.cli.Subcommand;
import dev.skein.local.process.Progress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** {@code skein cluster}. Exit codes: 0 ok, 1 failed, 2 usage. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Runs a cluster of several regions on this machine.",
        subcommands = {
            UpCommand.class,
            StatusCommand.class,
            ScaleCommand.class,
            DownCommand.class,
            LogsCommand.class,
            RouterCommand.class,
            OutageCommands.Region.class,
            OutageCommands.Zone.class,
            OutageCommands.Node.class
        })
public final class ClusterMain implements Callable<Integer> {

    @Mixin
    DataOption data = new DataOption();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    /** The subcommands that {@code skein} also offers without the word {@code cluster}. */
    public static List<Subcommand> shortcuts() {
        return Stream.of(
                        OutageCommands.Region.class,
                        OutageCommands.Zone.class,
                        OutageCommands.Node.class,
                        RouterCommand.class)
                .map(type -> Subcommand.of(type).with(parser -> parser.addMixin("data", new DataOption())))
                .toList();
    }

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "COMMAND: none given (expected: one of those below)");
    }

    static Progress toTerminal() {
        return line -> System.err.println(line);
    }
}
