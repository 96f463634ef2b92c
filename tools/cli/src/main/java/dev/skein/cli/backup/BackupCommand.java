package dev.skein.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Creates, verifies, restores and prunes backups. */
@Command(
        name = "backup",
        description = "Creates, verifies, restores and prunes backups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CreateBackupCommand.class,
            VerifyBackupCommand.class,
            RestoreBackupCommand.class,
            PruneBackupCommand.class
        })
public final class BackupCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "COMMAND: none given (expected: create, verify, restore or prune)");
    }
}
