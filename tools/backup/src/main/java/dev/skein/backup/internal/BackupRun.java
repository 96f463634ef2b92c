package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.BackupWriter;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.IncrementWriter;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.Storage;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.RecordBackupRequest;
import dev.skein.proto.backup.v1.ShardRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates one increment: copies a few shards at a time, then commits. */
public final class BackupRun {

    private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);

    private static final int SHARDS_AT_ONCE = 4;

    /** A restore holds one chunk of every shard of a namespace, so more shards get smaller chunks. */
    private static final int CHUNKS_BYTES = 4 << 20;

    private static final int CHUNK_BYTES_MIN = 16 << 10;

    private final BackupCalls calls;
    private final Storage directory;
    private final BackupOptions options;
    private final TransferMeter meter;

    public BackupRun(SkeinClient client, Storage directory, BackupOptions options) {
        this.calls = new BackupCalls(client);
        this.directory = directory;
        this.options = options;
        this.meter = new TransferMeter(options.bytesPerSecond(), options.progress(), System::nanoTime);
    }

    public BackupReport run() {
        BeginBackupResponse cluster = calls.beginBackup(options.namespaces());
        List<Namespace> namespaces = select(cluster.getNamespacesList());
        if (!cluster.getWithoutControlLeader()) {
            record(
                    cluster,
                    namespaces.stream().filter(each -> !each.hasBackupMs()).toList(),
                    0);
        }
        Stream<Keys> keys = new CredentialCopy(calls).export(options.keys());
        try (BackupWriter writer = BackupWriter.open(directory, cluster.getClusterId())) {
            if (writer.backup().catalog().getIncrements() > 0) {
                BackupDirectory backup = writer.backup();
                ControlHistory.checkFollows(
                        backup.read(BackupDirectory::lastIncrement).manifest(),
                        cluster,
                        () -> backup.read(BackupRun::namespaceEpochs));
            }
            Map<String, ShardFile> latest = writer.backup().read(BackupRun::latestFiles);
            IncrementWriter increment = writer.nextIncrement();
            Manifest.Builder manifest = Manifest.newBuilder()
                    .setTimeMs(cluster.getTimeMs())
                    .setWithoutQuorum(options.allowStale() || cluster.getWithoutControlLeader());
            if (cluster.hasControl()) {
                manifest.setControl(cluster.getControl());
            }
            FileDigest listed = increment.writeKeys(
                    target -> LostRevocations.addTo(keys, writer.backup(), cluster.getTimeMs(), target));
            if (options.keys()) {
                manifest.setKeys(listed);
            } else {
                manifest.setRevocations(listed);
            }
            Iterator<ShardRecord> copied =
                    runAll(copies(increment, namespaces, latest)).iterator();
            List<NamespaceRecord> records = new ArrayList<>();
            for (Namespace namespace : namespaces) {
                var record = NamespaceRecord.newBuilder()
                        .setSpec(namespace.getSpec())
                        .setEpoch(namespace.getEpoch())
                        .setAccess(namespace.getAccess())
                        .setCreatedMs(namespace.getCreatedMs());
                cluster.getGroupsList().stream()
                        .filter(group -> group.getNamespace().equals(name(namespace)))
                        .forEach(record::addGroups);
                while (record.getShardsCount() < namespace.getSpec().getShards()) {
                    record.addShards(copied.next());
                }
                records.add(record.build());
            }
            cluster.getNamespacesList().forEach(each -> manifest.putExisting(name(each), each.getEpoch()));
            manifest.putAllExisting(cluster.getRestoringMap());
            BackupReport report = increment
                    .commit(manifest, new UncopiedLetters(calls, options.allowStale()).addTo(records))
                    .report();
            record(cluster, namespaces, cluster.getTimeMs());
            return report;
        }
    }

    /** Feeds the metric of a backup's age. The backup itself needs no quorum of the control group. */
    private void record(BeginBackupResponse cluster, List<Namespace> namespaces, long timeMillis) {
        if (!cluster.getRecordsBackups() || options.allowStale() || namespaces.isEmpty()) {
            return;
        }
        RecordBackupRequest.Builder request = RecordBackupRequest.newBuilder().setTimeMs(timeMillis);
        namespaces.forEach(each -> request.putEpochs(name(each), each.getEpoch()));
        try {
            calls.recordBackup(request.build());
        } catch (SkeinException failed) {
            LOG.warn("the cluster has not recorded the time of this backup: {}", failed.getMessage());
        }
    }

    private List<Namespace> select(List<Namespace> all) {
        List<String> wanted = options.namespaces();
        for (String name : wanted) {
            if (all.stream().noneMatch(each -> name(each).equals(name))) {
                String text = Checks.text("namespace", name, "an existing namespace");
                throw new SkeinException(Reason.UNKNOWN_NAMESPACE, text, RetryAdvice.NEVER, Map.of());
            }
        }
        return all.stream()
                .filter(each -> wanted.isEmpty() || wanted.contains(name(each)))
                .toList();
    }

    private List<ShardCopy> copies(
            IncrementWriter increment, List<Namespace> namespaces, Map<String, ShardFile> latest) {
        double share = 1.0
                / namespaces.stream()
                        .mapToInt(each -> each.getSpec().getShards())
                        .sum();
        List<ShardCopy> copies = new ArrayList<>();
        for (Namespace namespace : namespaces) {
            int shards = namespace.getSpec().getShards();

            for (int shard = 0; shard < shards; shard++) {
                ExportRequest request = ExportRequest.newBuilder()
                        .setNamespace(name(namespace))
                        .setNamespaceEpoch(namespace.getEpoch())
                        .setShard(shard)
                        .setChunkBytes(chunkBytes(shards))
                        .setAllowStale(options.allowStale())
                        .build();
                BackupFile file = increment.shardFile(name(namespace), shard);
                Optional<ShardFile> previous = Optional.ofNullable(latest.get(file.name()))
                        .filter(last -> last.record().getHeader().getNamespaceEpoch() == namespace.getEpoch());
                copies.add(new ShardCopy(request, previous, file, share));
            }
        }
        return copies;
    }

    private static Set<Long> namespaceEpochs(BackupDirectory backup) {
        Set<Long> epochs = new HashSet<>();
        backup.forEachIncrement(
                each -> epochs.addAll(each.manifest().getExistingMap().values()));
        return epochs;
    }

    /** By file name. Also refuses to add to a backup that has lost a file. Only verification finds corrupt ones. */
    private static Map<String, ShardFile> latestFiles(BackupDirectory backup) {
        Map<String, Deque<ShardFile>> histories = new HashMap<>();
        // Pruning drops a namespace that an increment does not list, so no chain of files may cross such an increment.
        Map<String, Long> unbroken = new HashMap<>();
        backup.forEachIncrement(increment -> {
            Map<String, Long> existing = increment.manifest().getExistingMap();
            if (increment.manifest().getIncrement() == backup.catalog().getIncrements()) {
                unbroken.putAll(existing);
            }
            unbroken.entrySet().retainAll(existing.entrySet());
            for (NamespaceRecord namespace : increment.namespaces()) {
                List<ShardFile> files = increment.files(namespace);
                files.forEach(ShardFile::checkSize);
                if (unbroken.containsKey(namespace.getSpec().getName())) {
                    files.forEach(file -> histories
                            .computeIfAbsent(file.path().name(), name -> new ArrayDeque<>())
                            .addFirst(file));
                }
            }
        });
        Map<String, ShardFile> latest = new HashMap<>();
        histories.forEach((name, files) ->
                latest.put(name, ShardFile.linked(List.copyOf(files)).get(files.size() - 1)));
        return latest;
    }

    /** The first failure stops all copies. None is still writing when this returns. */
    private List<ShardRecord> runAll(List<ShardCopy> copies) {
        try (FileThreads threads = new FileThreads("skein-backup-shard", SHARDS_AT_ONCE)) {
            return threads.map(copies, copy -> copy.run(calls, meter));
        }
    }

    static int chunkBytes(int shards) {
        return Math.max(CHUNK_BYTES_MIN, CHUNKS_BYTES / shards);
    }

    private static String name(Namespace namespace) {
        return namespace.getSpec().getName();
    }
}
