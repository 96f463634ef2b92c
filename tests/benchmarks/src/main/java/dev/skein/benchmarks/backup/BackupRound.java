package dev.skein.benchmarks.backup;

import static dev.skein.benchmarks.backup.ChatTraffic.NAMESPACE;
import static dev.skein.client.BlockingClient.await;

import dev.skein.backup.BackupVerifier;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.core.FileTree;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** The workload at one size. Rates are measured on a quiet cluster, and memory and correctness under load. */
final class BackupRound {

    private static final int SHARDS_BEFORE = 12;
    private static final int SHARDS_AFTER = 5;
    private static final BackupOptions BACKUP =
            BackupOptions.defaults().withNamespace(NAMESPACE).withBytesPerSecond(0);
    private static final RestoreOptions RESTORE =
            RestoreOptions.defaults().withShards(SHARDS_AFTER).withBytesPerSecond(0);

    private final BackupBench.Plan plan;
    private final Path directory;
    private final Progress progress;
    private final ChatTraffic traffic;
    private final Map<String, Object> results = new LinkedHashMap<>();

    BackupRound(BackupBench.Plan plan, Path directory, Progress progress) {
        this.plan = plan;
        this.directory = directory;
        this.progress = progress;
        this.traffic = new ChatTraffic(plan.chat());
    }

    /** Returns the results by name. Fails if a channel differs after the restore. */
    Map<String, Object> run(int replays) throws IOException {
        Map<String, Long> before;
        try (RestartableSkein cluster = configure("source")) {
            try (SkeinClient client = start(cluster)) {
                await(client.admin()
                        .createNamespace(NamespaceSpec.named(NAMESPACE).withShards(SHARDS_BEFORE)));
                traffic.replay(client, replays);
                record("messages", traffic.published());
                backUp(cluster, client);
                before = traffic.digests(client);
            }
        }
        FileTree.delete(directory.resolve("source"));
        try (RestartableSkein cluster = configure("target")) {
            try (SkeinClient client = start(cluster)) {
                restore(cluster, client, before);
            }
        }
        return results;
    }

    private void backUp(RestartableSkein cluster, SkeinClient client) throws IOException {
        record("catch-up messages/s", rate(run -> traffic.catchUp(client, message -> {})));
        record("backup messages/s", rate(run -> Backups.of(client).create(directory.resolve("quiet-" + run), BACKUP)));

        HeapProbe heap = new HeapProbe(cluster.servers());
        CompletableFuture<BackupReport> full = CompletableFuture.supplyAsync(
                () -> Backups.of(client).create(backup(), BACKUP.withProgress(heap)), Thread::startVirtualThread);
        traffic.publishDuring(client, full);
        BackupReport.Namespace copied = await(full).namespaces().get(0);
        record("backup client heap MiB", heap.clientMib());
        record("backup server heap MiB", heap.serverMib());
        record("message bytes", copied.messageBytes());
        record("file bytes", copied.fileBytes());
        BackupReport increment = Backups.of(client).create(backup(), BACKUP);
        record("messages of the increment", increment.namespaces().get(0).messages());
        BackupVerifier.verify(backup());
    }

    private void restore(RestartableSkein cluster, SkeinClient client, Map<String, Long> before) throws IOException {
        HeapProbe heap = new HeapProbe(cluster.servers());
        Backups.of(client).restore(backup(), RESTORE.withProgress(heap));
        record("restore client heap MiB", heap.clientMib());
        record("restore server heap MiB", heap.serverMib());
        Map<String, Long> after = traffic.digests(client);
        if (!after.equals(before)) {
            throw new IOException("the restored channels differ from the original ones");
        }
        record("identical channels", after.size());
        record(
                "restore messages/s",
                rate(run -> Backups.of(client).restore(backup(), RESTORE.withNewName("copy-" + run))));
    }

    /** The median of the runs, each of which handles all messages. */
    private long rate(IntConsumer operation) {
        long[] rates = new long[plan.repeat()];
        for (int run = 0; run < rates.length; run++) {
            long start = System.nanoTime();
            operation.accept(run);
            rates[run] = Math.round(traffic.published() * 1e9 / (System.nanoTime() - start));
        }
        Arrays.sort(rates);
        return rates[rates.length / 2];
    }

    private Path backup() {
        return directory.resolve("backup");
    }

    private void record(String name, Object value) {
        results.put(name, value);
        progress.say("  " + name + ": " + BackupBench.format(value));
    }

    private RestartableSkein configure(String name) throws IOException {
        var namespace = new NamespacePlan(RestartableSkein.NAMESPACE, 1, "REGION", "us", Map.of());
        ClusterPlan cluster =
                ClusterPlan.of(List.of("us", "eu", "ap"), 1, "none", 1).withNamespaces(List.of(namespace));
        return new RestartableSkein(cluster, directory.resolve(name));
    }

    private SkeinClient start(RestartableSkein cluster) throws IOException {
        cluster.start(plan.javaOptions());
        cluster.awaitLedAtHome();
        return SkeinClient.builder()
                .endpoints(cluster.nodes().get(0).client())
                .followRoutes(false)
                .publishTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .build();
    }
}
