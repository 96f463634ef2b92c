package dev.skein.cli.backup;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.model.PruneReport;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Removes the old history of a backup. */
@Command(
        name = "prune",
        description =
                "Merges older increments into one, without the messages that were gone by then. Needs no cluster.",
        footer = {"", "It needs space for one more full copy. An interruption leaves the backup intact."})
final class PruneBackupCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BackupLocation location = new BackupLocation();

    @Option(
            names = "--keep",
            paramLabel = "DURATION",
            required = true,
            description = "How far back a restore must be able to go, such as 30d. 0 keeps only the latest state.")
    private String keep = "";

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
        Duration period = Durations.parseLimit("--keep", keep);
        Instant from = period.isZero() ? Instant.MAX : Instant.now().minus(period);
        PruneReport report = location.use(
                output,
                directory -> BackupPruner.prune(directory, from, progress),
                store -> BackupPruner.prune(store, from, progress));
        output.print(
                Json.of(
                        "incrementsRemoved",
                        report.incrementsRemoved(),
                        "messagesRemoved",
                        report.messagesRemoved(),
                        "oldest",
                        Increments.json(report.oldest())),
                "Increments removed: " + report.incrementsRemoved() + ". Messages removed: " + report.messagesRemoved()
                        + ". The backup begins at " + report.oldest().time() + ".");
    }
}
