package dev.skein.cli.backup;

import dev.skein.backup.BackupVerifier;
import dev.skein.backup.model.BackupContents;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks a backup and lists its increments. */
@Command(
        name = "verify",
        description = "Reads and checks a whole backup, and lists its increments. Needs no cluster.",
        footer = {"", "Exits with 1 if the backup cannot be restored."})
final class VerifyBackupCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Mixin
    private BackupLocation location = new BackupLocation();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public void run() {
        Output output =
                new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
        ProgressLines progress = new ProgressLines(output);
        BackupContents backup = location.use(
                output,
                directory -> BackupVerifier.verify(directory, progress),
                store -> BackupVerifier.verify(store, progress));
        output.print(
                Json.of(
                        "clusterId", backup.clusterId(),
                        "increments",
                                backup.increments().stream()
                                        .map(Increments::json)
                                        .toList(),
                        "unfinished", backup.unfinished()),
                Increments.table(backup.increments()));
        if (!json) {
            output.line("The backup of cluster " + backup.clusterId() + " is intact.");
        }
        if (backup.unfinished()) {
            output.note("Increment "
                    + (backup.increments().get(0).increment()
                            + backup.increments().size()) + " is unfinished. A restore ignores it.");
        }
    }
}
