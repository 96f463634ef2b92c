package dev.skein.cli.backup;

import dev.skein.cli.options.CommandGroup;
import picocli.CommandLine.Command;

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
public final class BackupCommand extends CommandGroup {}
