package dev.skein.cli;

import dev.skein.cli.backup.BackupCommand;
import dev.skein.cli.balancer.BalancerCommand;
import dev.skein.cli.erasure.EraseUserCommand;
import dev.skein.cli.groups.GroupsCommand;
import dev.skein.cli.messages.ChannelsCommand;
import dev.skein.cli.messages.ConsumeCommand;
import dev.skein.cli.messages.DeleteCommand;
import dev.skein.cli.messages.HistoryCommand;
import dev.skein.cli.messages.PublishCommand;
import dev.skein.cli.messages.PurgeCommand;
import dev.skein.cli.messages.SubscribeCommand;
import dev.skein.cli.operate.AuditCommand;
import dev.skein.cli.operate.DrainCommand;
import dev.skein.cli.operate.DumpCommand;
import dev.skein.cli.operate.HooksCommand;
import dev.skein.cli.operate.KeysCommand;
import dev.skein.cli.operate.NamespacesCommand;
import dev.skein.cli.operate.PlanCommand;
import dev.skein.cli.operate.RegionsCommand;
import dev.skein.cli.operate.RemoveCommand;
import dev.skein.cli.operate.RoutesCommand;
import dev.skein.cli.operate.SafeToStopCommand;
import dev.skein.cli.operate.StatusCommand;
import dev.skein.cli.operate.TransferCommand;
import dev.skein.cli.options.Arguments;
import dev.skein.cli.output.OutputException;
import dev.skein.cli.output.StandardOutput;
import dev.skein.cli.recovery.RecoverCommand;
import dev.skein.cli.replay.ReplayCommand;
import dev.skein.cli.rooms.RoomsCommand;
import dev.skein.cli.token.TokenCommand;
import dev.skein.cli.transfer.ExportCommand;
import dev.skein.cli.transfer.ImportCommand;
import dev.skein.core.SoftwareVersion;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code skein}: publishes, subscribes and operates from a terminal. Exit codes: 0 done, 1 failed, 2 wrong usage. */
@Command(
        name = "skein",
        mixinStandardHelpOptions = true,
        versionProvider = SkeinCli.Version.class,
        description = "Publishes, subscribes and operates a Skein cluster.",
        synopsisSubcommandLabel = "COMMAND",
        preprocessor = LeadingOptions.class,
        footer = {
            "",
            "Connection options such as --endpoints go before or after the command.",
            "Exit codes: 0 success, 1 failure, 2 wrong usage."
        })
public final class SkeinCli implements Runnable {

    private static final String LOG_CONFIGURATION = "logback.configurationFile";

    static final int FAILED = 1;
    static final int USAGE = 2;

    @Spec
    private CommandSpec spec;

    /** Runs and exits. */
    public static void main(String[] args) {
        configureLogging();
        runAndExit(withOnly(Subcommand.neededFor(List.of(args), subcommands())), args);
    }

    /** Sets up the log of a command. It must be called before the first logger is created. */
    public static void configureLogging() {
        if (System.getProperty(LOG_CONFIGURATION) == null) {
            System.setProperty(LOG_CONFIGURATION, "skein-cli-logback.xml");
        }
        if (System.getProperty("skein.log") == null) {
            // gRPC logs stack traces through java.util.logging for failures that the command reports itself.
            LogManager.getLogManager().reset();
        }
    }

    /** Executes a command line on this process's standard streams. */
    public static void runAndExit(CommandLine commandLine, String[] args) {
        commandLine.setOut(StandardOutput.open()).setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        try {
            Arguments.checkDecoded(args);
        } catch (IllegalArgumentException undecodable) {
            System.exit(Failures.report(undecodable, commandLine));
        }
        System.exit(commandLine.execute(args));
    }

    /** The command line, ready to execute; for embedding and tests. */
    public static CommandLine commandLine() {
        return commandLine(List.of());
    }

    /** The same with more subcommands, which are parsed and report their failures in the same way. */
    public static CommandLine commandLine(List<CommandLine> moreCommands) {
        return withOnly(Stream.concat(subcommands().stream().map(Subcommand::build), moreCommands.stream())
                .toList());
    }

    /** Runs one command in this JVM, and returns its exit code. */
    public static int execute(PrintWriter out, PrintWriter err, String... arguments) {
        return withOnly(Subcommand.neededFor(List.of(arguments), subcommands()))
                .setOut(out)
                .setErr(err)
                .execute(arguments);
    }

    /** The client commands. */
    public static List<Subcommand> subcommands() {
        return Stream.of(
                        PublishCommand.class,
                        SubscribeCommand.class,
                        ConsumeCommand.class,
                        HistoryCommand.class,
                        ChannelsCommand.class,
                        RoomsCommand.class,
                        ImportCommand.class,
                        ExportCommand.class,
                        DeleteCommand.class,
                        PurgeCommand.class,
                        EraseUserCommand.class,
                        NamespacesCommand.class,
                        GroupsCommand.class,
                        BackupCommand.class,
                        KeysCommand.class,
                        TokenCommand.class,
                        HooksCommand.class,
                        AuditCommand.class,
                        StatusCommand.class,
                        RoutesCommand.class,
                        SafeToStopCommand.class,
                        DrainCommand.class,
                        RemoveCommand.class,
                        BalancerCommand.class,
                        PlanCommand.class,
                        RegionsCommand.class,
                        RecoverCommand.class,
                        TransferCommand.class,
                        DumpCommand.class,
                        ReplayCommand.class,
                        CertificatesCommand.class)
                .map(Subcommand::of)
                .toList();
    }

    /** A command line with these subcommands and no others. */
    public static CommandLine withOnly(List<CommandLine> commands) {
        CommandLine skein = new CommandLine(new SkeinCli());
        commands.forEach(skein::addSubcommand);
        return skein.setCaseInsensitiveEnumValuesAllowed(true)
                // A message may start with @, and -hello is not a request for help.
                .setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false)
                .setUsageHelpLongOptionsMaxWidth(32)
                .setUsageHelpWidth(100)
                .registerConverter(Path.class, Arguments::path)
                .setExecutionStrategy(SkeinCli::runParsed)
                .setParameterExceptionHandler((failure, arguments) -> Failures.reportUsage(failure))
                .setExecutionExceptionHandler((failure, command, parsed) -> Failures.report(failure, command));
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "COMMAND: none given (expected: one of those below)");
    }

    /** Output that could not be written fails every command, and the help too. */
    private static int runParsed(CommandLine.ParseResult parsed) {
        CommandLine root = parsed.commandSpec().commandLine();
        int exitCode = new CommandLine.RunLast().execute(parsed);
        try {
            StandardOutput.check(root.getOut());
            return exitCode;
        } catch (OutputException failed) {
            return Failures.report(failed, root);
        }
    }

    /** The text of {@code --version}. */
    static final class Version implements CommandLine.IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {"skein " + SoftwareVersion.get()};
        }
    }
}
