package dev.skein.cli.backup;

import dev.skein.backup.Backups;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.cli.messages.Times;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.SurvivalGoal;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates namespaces from a backup. */
@Command(
        name = "restore",
        description = "Creates namespaces from a backup. It never overwrites one.",
        footer = {
            "",
            "Clients see a namespace once it is complete. After an interruption, run the same",
            "command again to resume, or remove the namespace with 'skein namespaces delete'."
        })
final class RestoreBackupCommand implements Runnable {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private BackupLocation location = new BackupLocation();

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            split = ",",
            description = "Only these namespaces, even deleted ones. Default: all that existed at the last increment.")
    private List<String> namespaces = new ArrayList<>();

    @Option(names = "--as", paramLabel = "NEW", description = "Restore a single namespace under this name.")
    private @Nullable String newName;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Leave out later messages: 2026-01-31T10:00:00Z or '2h ago'. Deleted ones stay removed.")
    private @Nullable String until;

    @Option(
            names = "--undo-removals",
            description = "With --until: bring back what was deleted, trimmed or lost in a recovery after TIME.")
    private boolean undoRemovals;

    @Option(names = "--shards", paramLabel = "N", description = "1 to 1024. Default: as in the backup.")
    private int shards;

    @Option(
            names = "--retention-age",
            paramLabel = "DURATION",
            description = "How long messages are kept, such as 90d; 0: unlimited. Default: as in the backup.")
    private @Nullable String retentionAge;

    @Option(names = "--home-region", paramLabel = "REGION", description = "Default: as in the backup, if possible.")
    private @Nullable String homeRegion;

    @Option(
            names = "--regions",
            paramLabel = "REGION,...",
            description = "The only regions that may store it, or all. Default: as in the backup.")
    private @Nullable String regions;

    @Option(
            names = "--survival-goal",
            paramLabel = "GOAL",
            description = "ZONE or REGION. Default: as in the backup, if possible.")
    private SurvivalGoal survivalGoal = SurvivalGoal.DEFAULT;

    @Option(names = "--keys", description = "Also add the API keys of the restored history.")
    private boolean keys;

    @Mixin
    private RateOption rate = new RateOption();

    @Override
    public void run() {
        Output output = cluster.output();
        ProgressLines progress = new ProgressLines(output);
        RestoreOptions options = options().withProgress(progress);
        try (SkeinClient client = cluster.connect()) {
            String advice = "The restore is unfinished. Run the command again to resume, or delete its namespaces.";
            print(
                    output,
                    location.use(
                            output,
                            directory -> progress.run(() -> Backups.of(client).restore(directory, options), advice),
                            store -> progress.run(() -> Backups.of(client).restore(store, options), advice)));
        }
    }

    private RestoreOptions options() {
        Checks.check(!undoRemovals || until != null, "--until", "none", "a time, with --undo-removals");
        RestoreOptions options = RestoreOptions.defaults()
                .withUndoRemovals(undoRemovals)
                .withShards(shards)
                .withSurvivalGoal(survivalGoal)
                .withKeys(keys)
                .withBytesPerSecond(rate.bytesPerSecond());
        for (String namespace : namespaces) {
            options = options.withNamespace(namespace);
        }
        if (newName != null) {
            options = options.withNewName(newName);
        }
        if (until != null) {
            options = options.withUntil(Times.parse("--until", until, Clock.system(ZoneId.systemDefault())), until);
        }
        if (retentionAge != null) {
            options = options.withRetentionAge(Durations.parseLimit("--retention-age", retentionAge));
        }
        if (regions != null) {
            options = options.withRegions(regions.equals("all") ? List.of() : List.of(regions.split(",", -1)));
        }
        return homeRegion == null ? options : options.withHomeRegion(homeRegion);
    }

    private void print(Output output, RestoreReport report) {
        var table = new Output.Table("NAMESPACE", "FROM", "SHARDS", "MESSAGES");
        report.namespaces().forEach(each -> table.row(each.name(), each.source(), each.shards(), each.messages()));
        output.print(
                Json.of(
                        "namespaces",
                                report.namespaces().stream()
                                        .map(RestoreBackupCommand::json)
                                        .toList(),
                        "keysAdded", report.keysAdded(),
                        "notes", report.notes()),
                table);
        if (keys && !output.json()) {
            output.line("API keys added: " + report.keysAdded());
        }
        report.notes().forEach(note -> output.note("Note: " + note + "."));
    }

    private static Map<String, Object> json(RestoreReport.Namespace namespace) {
        return Json.of(
                "name", namespace.name(),
                "source", namespace.source(),
                "epoch", namespace.epoch(),
                "shards", namespace.shards(),
                "messages", namespace.messages(),
                "resumed", namespace.resumed());
    }
}
