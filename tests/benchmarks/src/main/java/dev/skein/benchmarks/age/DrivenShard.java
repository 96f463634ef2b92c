package dev.skein.benchmarks.age;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.core.FileTree;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import dev.skein.replication.store.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One shard's log and state, driven as Raft drives them: append, apply, snapshot, cut the Raft log at the snapshot
 * before. Message {@code n}, from 0, is entry {@code n + 2}, so its channel, serial and payload follow from {@code n}.
 * Used by one thread at a time.
 */
final class DrivenShard {

    private static final int CHANNELS = 125;
    private static final int BATCH = 1_000;

    /** As on a node: large snapshots are taken less often, at most once for each 32 MiB of their size. */
    private static final double SNAPSHOT_BYTES_PER_DISTANCE = 32 << 20;

    private final GroupLog log;
    private final RocksStore store;
    private final ShardMachine machine;
    private final long snapshotEntries;
    private Path snapshot;
    private long snapshotIndex;
    private long snapshotBytes;

    DrivenShard(ShardId shard, GroupLog log, RocksStore store, Path directory, long snapshotEntries) {
        this.log = log;
        this.store = store;
        this.snapshot = directory.resolve("snapshot").resolve("snapshot_0");
        this.snapshotEntries = snapshotEntries;
        this.machine = new ShardMachine(
                shard,
                store.shardStore(shard),
                this::entry,
                TimeSource.system(),
                new ShardMetrics(new MetricRegistry()),
                new IndexFiles(shard, directory));
        log.fsync(FsyncMode.INTERVAL);
    }

    private Optional<ByteString> entry(long index) {
        return log.read(index).map(record -> UnsafeByteOperations.unsafeWrap(record.payload()));
    }

    long messages() {
        return Math.max(0, log.lastIndex() - 1);
    }

    /** Appends and applies one batch, but not beyond so many messages. */
    void write(long messagesMax) throws IOException {
        long first = log.lastIndex() + 1;
        List<LogRecord> records = new ArrayList<>();
        for (long index = first; index < first + BATCH && index <= messagesMax + 1; index++) {
            records.add(LogRecord.data(index, 1, (index == 1 ? Entries.policy() : message(index - 2)).toByteArray()));
        }
        if (messages() + BATCH >= messagesMax) {
            log.fsync(FsyncMode.ALWAYS);
        }
        log.append(records);
        log.fsync(FsyncMode.INTERVAL);
        ApplyBatch batch = machine.begin();
        records.forEach(record -> batch.apply(record.index(), 1, UnsafeByteOperations.unsafeWrap(record.payload())));
        batch.finish();
        store.enableBlobs();
        log.committed(log.lastIndex(), 1);
        double distance = snapshotEntries * Math.max(1, snapshotBytes / SNAPSHOT_BYTES_PER_DISTANCE);
        if (log.lastIndex() - snapshotIndex >= distance) {
            takeSnapshot();
        }
    }

    private static ByteString message(long number) {
        // Eight shards together get 2,000 messages a second.
        return Entries.message(number * 4, Entries.token(1), number + 1, channel(number), Entries.token(number));
    }

    private static String channel(long number) {
        return "bench:c" + number % CHANNELS;
    }

    private void takeSnapshot() throws IOException {
        Path replaced = snapshot;
        snapshot = replaced.resolveSibling("snapshot_" + log.lastIndex());
        try (SnapshotTask task = machine.prepareSnapshot()) {
            snapshotBytes = task.write(Files.createDirectories(snapshot), log.firstIndex());
            log.truncatePrefix(snapshotIndex + 1);
            log.retainFrom(task.retained().from());
            snapshotIndex = task.point().index();
        }
        FileTree.delete(replaced);
        machine.snapshots().deleteUnused();
    }

    /** After a restart: applies what the state has lost. */
    void replay() {
        while (machine.appliedIndex() < log.lastIndex()) {
            long first = machine.appliedIndex() + 1;
            ApplyBatch batch = machine.begin();
            for (long index = first; index < first + BATCH && index <= log.lastIndex(); index++) {
                batch.apply(index, 1, entry(index).orElseThrow());
            }
            batch.finish();
        }
    }

    /** Reads a message by its channel and serial, and compares its payload. */
    void verify(long number) throws IOException {
        long serial = number / CHANNELS + 1;
        ChannelPage page = machine.read(ChannelQuery.forward(channel(number), serial, 1, 1 << 20));
        if (page.messages().size() != 1
                || page.messages().get(0).serial() != serial
                || !page.messages().get(0).stored().getBody().getPayload().equals(Entries.token(number))) {
            throw new IOException(
                    channel(number) + " serial " + serial + ": " + page + " (expected: message " + number + ")");
        }
    }
}
