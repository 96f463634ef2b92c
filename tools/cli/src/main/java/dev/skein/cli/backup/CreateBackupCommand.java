package dev.skein.cli.backup;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Output;
import dev.skein.client.SkeinClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds an increment to a backup. */
@Command(
        name = "create",
        description = "Backs up a running cluster. If DIR holds a backup, adds what has changed since.",
        footer = {"", "Run it again to resume an interrupted backup. Progress goes to standard error."})
final class CreateBackupCommand implements Runnable {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private BackupLocation location = new BackupLocation();

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            split = ",",
            description = "Only these namespaces. Default: all.")
    private List<String> namespaces = new ArrayList<>();

    @Option(names = "--keys", description = "Include API keys, with the hashes of their secrets.")
    private boolean keys;

    @Option(names = "--allow-stale", description = "Also read shards without a quorum; recent changes may be missing.")
    private boolean allowStale;

    @Mixin
    private RateOption rate = new RateOption();

    @Override
    public void run() {
        Output output = cluster.output();
        ProgressLines progress = new ProgressLines(output);
        BackupOptions options = options().withProgress(progress);
        try (SkeinClient client = cluster.connect()) {
            String advice =
                    "This increment is unfinished; earlier ones are not affected. Run the command again to resume.";
            BackupReport increment = location.use(
                    output,
                    directory -> progress.run(() -> Backups.of(client).create(directory, options), advice),
                    store -> progress.run(() -> Backups.of(client).create(store, options), advice));
            output.print(Increments.json(increment), Increments.table(List.of(increment)));
        }
    }

    private BackupOptions options() {
        BackupOptions options = BackupOptions.defaults()
                .withKeys(keys)
                .withAllowStale(allowStale)
                .withBytesPerSecond(rate.bytesPerSecond());
        for (String namespace : namespaces) {
            options = options.withNamespace(namespace);
        }
        return options;
    }
}
