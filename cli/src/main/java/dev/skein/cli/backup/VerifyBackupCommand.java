package dev.skein.cli.backup;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.backup.BackupContents;
import dev.skein.client.backup.offline.BackupVerifier;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks a backup and lists its increments. */
@Command(
        name = "verify",
        description = "Reads and checks a whole backup, and lists its increments. Needs no cluster.",
        footer = {"", "Exits with 1 if the backup cannot be restored."})
final class VerifyBackupCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The backup.")
    private Path directory = Path.of("");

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
        BackupContents backup = BackupVerifier.verify(directory, new ProgressLines(output));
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
            output.note("Increment " + (backup.increments().size() + 1) + " is unfinished. A restore ignores it.");
        }
    }
}
