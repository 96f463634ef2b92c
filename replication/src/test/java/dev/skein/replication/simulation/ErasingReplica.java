package dev.skein.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.core.FileTree;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.SnapshotCopy;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.removal.ErasureBatch;
import dev.skein.replication.shard.removal.Redactor;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import dev.skein.replication.store.Cursor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A state machine with its own copy of the log, which it releases and redacts as a node does. */
final class ErasingReplica {

    static final ShardId SHARD = new ShardId("default", 0);

    private static final ShardMetrics METRICS = new ShardMetrics(new MetricRegistry());

    /** The entries that this replica stores. */
    final NavigableMap<Long, ByteString> log = new TreeMap<>();

    ShardMachine machine;

    private final Path directory;
    private final TimeSource time;
    private final IndexFiles files;
    private CrashingStore store = new CrashingStore();
    private @Nullable Path snapshot;
    private long snapshotIndex;

    ErasingReplica(Path directory, TimeSource time) {
        this.directory = directory;
        this.time = time;
        this.files = new IndexFiles(SHARD, directory);
        this.machine = open();
    }

    /** Applies committed entries in one batch, and returns the outcome of the last one's command. */
    Optional<CommandOutcome> catchUp(List<ByteString> committed, long through) {
        ApplyBatch batch = machine.begin();
        for (long index = machine.appliedIndex() + 1; index <= through; index++) {
            log.put(index, committed.get((int) index - 1));
            batch.apply(index, 1, committed.get((int) index - 1));
        }
        batch.finish();
        return batch.command();
    }

    /** Takes a snapshot, and releases the entries that it does not need. */
    void takeSnapshot() throws IOException {
        if (machine.appliedIndex() == snapshotIndex) {
            return;
        }
        try (SnapshotTask task = machine.prepareSnapshot()) {
            Path next = snapshotDirectory(task.point().index());
            task.write(next, snapshotIndex + 1);
            replaceSnapshot(next, task.point().index());
            log.headMap(task.retained().from()).clear();
            task.retained()
                    .gaps()
                    .forEach(gap -> log.subMap(gap.from(), gap.to() + 1).clear());
        }
    }

    /** Copies another replica's snapshot, if that is ahead, and fetches the entries that it needs. */
    void install(ErasingReplica source) throws IOException {
        source.takeSnapshot();
        long applied = machine.appliedIndex();
        Path theirs = source.snapshot;
        if (theirs == null || source.snapshotIndex <= applied) {
            return;
        }
        Path next = snapshotDirectory(source.snapshotIndex);
        SnapshotCopy.copy(theirs, source.files, next, files);
        machine.loadSnapshot(next);
        replaceSnapshot(next, source.snapshotIndex);
        log.headMap(machine.oldestRetainedIndex().orElseThrow()).clear();
        try (Redactor redactor = machine.erasure().redactor(time.wallMillis())) {
            for (long index = applied + 1; index <= snapshotIndex; index++) {
                if (machine.holdsMessages(new IndexRange(index, index))) {
                    log.put(index, redactor.redact(index, Objects.requireNonNull(source.log.get(index), "released")));
                }
            }
        }
    }

    /** Starts again from the store's last flush or from nothing, and from the snapshot if that is farther. */
    void crash(boolean losesStore) throws IOException {
        machine.close();
        store = losesStore ? new CrashingStore() : store.afterCrash();
        machine = open();
        if (snapshot != null) {
            machine.loadSnapshot(snapshot);
        }
    }

    /** Redacts one batch of entries that the snapshot covers; false when there was no work. */
    boolean erase(int entriesMax) {
        IndexRange rewritable =
                new IndexRange(Math.min(snapshotIndex, log.isEmpty() ? 1 : log.firstKey()), snapshotIndex);
        try (ErasureBatch batch = machine.erasure().next(rewritable, time.wallMillis(), entriesMax, true)) {
            for (long index : batch.entries()) {
                assertTrue(index <= snapshotIndex, "entry may still be applied");
                log.computeIfPresent(index, batch::redact);
            }
            batch.done();
            return !batch.isEmpty();
        }
    }

    /** The payloads in this replica's log, each as often as it is there. */
    List<String> payloads() throws IOException {
        List<String> payloads = new ArrayList<>();
        for (ByteString entry : log.values()) {
            for (PublishSection section : ShardEntry.parseFrom(entry).getSectionsList()) {
                section.getChannelsList().stream()
                        .flatMap(channel -> channel.getMessagesList().stream())
                        .filter(body -> ErasedBody.causeOf(body) == null)
                        .forEach(body ->
                                payloads.add(MessageFields.of(body).payload().toStringUtf8()));
            }
        }
        return payloads;
    }

    int rows(byte table) {
        int count = 0;
        try (Cursor rows = store.ascending(Keys.start(table), Keys.end(table))) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }

    private Path snapshotDirectory(long index) throws IOException {
        return Files.createDirectories(directory.resolve("snapshot").resolve("snapshot_" + index));
    }

    private void replaceSnapshot(Path next, long index) throws IOException {
        if (snapshot != null) {
            FileTree.delete(snapshot);
        }
        snapshot = next;
        snapshotIndex = index;
        store.flush();
        machine.snapshots().deleteUnused();
    }

    private ShardMachine open() {
        ShardMachine opened =
                new ShardMachine(SHARD, store, index -> Optional.ofNullable(log.get(index)), time, METRICS, files);
        opened.indexer().configure(Runnable::run, TestShard.SMALL_INDEX);
        return opened;
    }
}
