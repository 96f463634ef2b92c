package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.BackupWriter;
import dev.skein.backup.internal.format.ChannelListReader;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.Increment;
import dev.skein.backup.internal.format.IncrementWriter;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.ShardFileWriter;
import dev.skein.backup.internal.format.Storage;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupProgress;
import dev.skein.backup.model.PruneReport;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ChannelRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Replaces old increments by a base, which holds exactly what a restore of the last of them would read. */
public final class PruneRun {
    private final Storage storage;
    private final Instant keepFrom;
    private final TransferMeter meter;

    /** The namespaces that the base must keep, if it has them: those that exist then, or that later increments continue. */
    private final Map<String, Long> neededEpochs = new TreeMap<>();

    private long fileBytes;

    public PruneRun(Storage storage, Instant keepFrom, Consumer<BackupProgress> progress) {
        this.storage = storage;
        this.keepFrom = keepFrom;
        this.meter = new TransferMeter(0, progress, System::nanoTime);
    }

    public PruneReport run() {
        try (BackupWriter writer = BackupWriter.open(
                storage, BackupDirectory.open(storage).catalog().getClusterId())) {
            PruneReport report = writer.backup().read(backup -> {
                List<Increment> old = oldIncrements(backup);
                UnrecordedDeletions.refuse(backup, old);
                Increment last = old.getLast();
                boolean due = isOld(last)
                        && last.manifest().getIncrement() != backup.catalog().getBase();
                Increment oldest = due ? mergeOrCleanUp(old, writer) : last;
                return new PruneReport(
                        old.size() - 1,
                        sum(old, ShardRecord::getMessages) - sum(List.of(oldest), ShardRecord::getMessages),
                        oldest.report());
            });
            writer.deletePruned();
            return report;
        }
    }

    /** Oldest first, and at least one. */
    private List<Increment> oldIncrements(BackupDirectory backup) {
        Deque<Increment> old = new ArrayDeque<>();
        backup.forEachIncrement(increment -> {
            if (!old.isEmpty() || increment.manifest().getIncrement() == backup.first() || isOld(increment)) {
                old.addFirst(increment);
            } else {
                increment
                        .namespaces()
                        .forEach(namespace ->
                                neededEpochs.put(namespace.getSpec().getName(), namespace.getEpoch()));
            }
        });
        return List.copyOf(old);
    }

    /** A shard's removals are those at the time of its copy, which can be long after the increment began. */
    private boolean isOld(Increment increment) {
        return !Instant.ofEpochMilli(increment.endMillis()).isAfter(keepFrom);
    }

    /** An unfinished copy would keep a full disk full. */
    private Increment mergeOrCleanUp(List<Increment> old, BackupWriter writer) {
        writer.deletePruned();
        try {
            return merge(old, writer);
        } catch (BackupException failed) {
            try {
                writer.deletePruned();
            } catch (BackupException also) {
                failed.addSuppressed(also);
            }
            throw failed;
        }
    }

    private Increment merge(List<Increment> old, BackupWriter writer) {
        Increment last = old.getLast();
        fileBytes = sum(old, shard -> shard.getBeforeChannels().getBytes());
        IncrementWriter base = writer.base(last.manifest().getIncrement());
        List<NamespaceRecord> namespaces = new ArrayList<>();
        neededEpochs.putAll(last.manifest().getExistingMap());
        neededEpochs.forEach((name, epoch) -> {
            List<Increment> holders = old.stream()
                    .filter(each -> each.namespace(name)
                            .filter(record -> record.getEpoch() == epoch)
                            .isPresent())
                    .toList();
            if (!holders.isEmpty()) {
                namespaces.add(mergeNamespace(name, holders, base));
            }
        });
        Manifest.Builder manifest = last.manifest().toBuilder().clearPrevious();
        if (manifest.hasKeys()) {
            manifest.setKeys(base.writeKeys(last::readKeys));
        } else {
            // An earlier increment's API keys may have been revoked since.
            old.stream()
                    .filter(Increment::hasRevocations)
                    .reduce((earlier, later) -> later)
                    .ifPresent(listing -> manifest.setRevocationsIncrement(listing.revocationsIncrement())
                            .setRevocations(base.writeKeys(target -> listing.readKeys(page ->
                                    target.accept(page.toBuilder().clearKeys().build())))));
        }
        return base.commit(manifest, namespaces);
    }

    private NamespaceRecord mergeNamespace(String name, List<Increment> holders, IncrementWriter base) {
        Increment last = holders.getLast();
        List<List<ShardFile>> files = holders.stream()
                .map(each -> each.files(each.namespace(name).orElseThrow()))
                .toList();
        NamespaceRecord.Builder merged = last.namespace(name).orElseThrow().toBuilder();
        if (merged.getCopiedIn() == 0) {
            merged.setCopiedIn(last.manifest().getIncrement());
        }
        for (int shard = 0; shard < merged.getShardsCount(); shard++) {
            int number = shard;
            List<ShardFile> chain =
                    ShardFile.chain(files.stream().map(each -> each.get(number)).toList());
            BackupFile target = base.shardFile(name, shard);
            ShardRecord record = mergeShard(chain, target, last.manifest().getTimeMs(), merged.getSpec());
            // This is about to become the only copy.
            new ShardFile(target, record).checkBlocks();
            merged.setShards(shard, record);
        }
        return merged.build();
    }

    private ShardRecord mergeShard(List<ShardFile> chain, BackupFile target, long timeMillis, NamespaceSpec spec) {
        int chunkBytes = BackupRun.chunkBytes(spec.getShards());
        ShardFile last = chain.getLast();
        RestorePlan.Shard plan = new RestorePlan.Shard(chain, Optional.of(last), Optional.of(last), timeMillis, false);
        try (FileThreads readers = FileThreads.readers();
                ShardFileWriter writer = ShardFileWriter.create(
                        target,
                        last.record().getHeader().toBuilder()
                                .clearAfterIndex()
                                .clearChannelDelta()
                                .build());
                SourceShard source = new SourceShard(
                        plan,
                        Long.MAX_VALUE,
                        timeMillis,
                        new RestoreLosses(0, timeMillis),
                        bytes -> meter.add((double) bytes / fileBytes, 0, 0));
                ChannelListReader channels = last.channels()) {
            source.start(readers, FileThreads.READERS);
            while (source.hasRun()) {
                writer.write(nextChunk(source, chunkBytes));
            }
            RecentIds.at(timeMillis, spec, Long.MAX_VALUE)
                    .read(
                            chain,
                            ids -> writer.write(
                                    ExportChunk.newBuilder().addAllIds(ids).build()));
            while (channels.hasNext()) {
                writer.write(nextChunk(channels, chunkBytes));
            }
            return writer.write(channels.end()).orElseThrow().toBuilder()
                    .setThroughIndex(last.record().getThroughIndex())
                    .build();
        }
    }

    private ExportChunk nextChunk(SourceShard source, int chunkBytes) {
        ExportChunk.Builder chunk = ExportChunk.newBuilder();
        long bytes = 0;
        long messages = 0;
        while (bytes < chunkBytes && source.hasRun()) {
            MessageRun run = source.takeRun();
            chunk.addRuns(run);
            bytes += run.getSerializedSize();
            messages += run.getBodiesCount();
        }
        meter.add(0, messages, bytes);
        return chunk.build();
    }

    private static ExportChunk nextChunk(ChannelListReader channels, int chunkBytes) {
        ExportChunk.Builder chunk = ExportChunk.newBuilder();
        for (long bytes = 0; bytes < chunkBytes && channels.hasNext(); ) {
            ChannelRecord record = channels.next();
            chunk.addChannels(record.getState()).addAllPending(record.getPendingList());
            bytes += record.getSerializedSize();
        }
        return chunk.build();
    }

    private static long sum(List<Increment> increments, ToLongFunction<ShardRecord> amount) {
        return increments.stream()
                .flatMap(increment -> increment.namespaces().stream())
                .flatMap(namespace -> namespace.getShardsList().stream())
                .mapToLong(amount)
                .sum();
    }
}
