package dev.skein.replication.erasure;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.catchup.NodeLogArchive;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.segmented.LogEraser;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.removal.ErasureBatch;
import dev.skein.replication.shard.removal.Redactor;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Redacts one replica's entries as its state says. Fetched entries are redacted on any thread, everything else happens
 * on the erasure thread.
 */
final class ErasableReplica {

    private static final int BATCH_ENTRIES = 1_024;

    private final GroupLog log;
    private final HostedShard shard;
    private final ShardMachine machine;
    private final NodeLogArchive archive;
    private final LogEraser eraser;
    private final RaftRelease release;

    /** Held for reading from the redaction of fetched entries until they are stored. */
    private final ReadWriteLock fetching = new ReentrantReadWriteLock();

    /** The machine's count of trimmed runs at which the log had released them all; -1 after a start. */
    private long releasedTrims = -1;

    /** What a batch found. */
    enum Batch {
        NONE,
        /** All that was due and could be rewritten. */
        LAST,
        FULL
    }

    ErasableReplica(
            HostedShard shard, ShardMachine machine, NodeLogArchive archive, LogEraser eraser, RaftRelease release) {
        this.log = archive.log();
        this.shard = shard;
        this.machine = machine;
        this.archive = archive;
        this.eraser = eraser;
        this.release = release;
    }

    HostedShard shard() {
        return shard;
    }

    ShardMachine machine() {
        return machine;
    }

    RaftRelease release() {
        return release;
    }

    /** False once the replica is closed or fenced. */
    boolean isRunning() {
        return !archive.isStopped();
    }

    /** The applied index of the last snapshot that the replica has loaded. */
    long loadedIndex() {
        return archive.loadedIndex();
    }

    /**
     * Entries that retention has removed whole.
     *
     * @param below the first entry that is still needed
     * @param runs the machine's count of trimmed runs
     */
    record Trimmed(long below, long runs) {}

    /** What retention has removed and the log still stores; {@code below} is 0 if there is nothing. */
    Trimmed trimmed() {
        long runs = machine.trimmedRuns();
        long oldest = machine.oldestRetainedIndex().orElseThrow(() -> unavailable("loading a snapshot"));
        boolean trims = releasedTrims < 0 ? runs > 0 || machine.snapshots().mayHaveTrimmed() : runs != releasedTrims;
        return new Trimmed(trims && oldest > log.retainedFrom() ? oldest : 0, runs);
    }

    /** Makes the trimmed entries dead records. A durable snapshot must cover the state that trimmed them. */
    void releaseTrimmed(Trimmed trimmed) throws IOException {
        log.retainFrom(trimmed.below());
        eraser.release();
        releasedTrims = trimmed.runs();
    }

    OptionalLong dueThrough() {
        return machine.erasure().dueThrough(nowMillis());
    }

    /** Durably redacts a batch of the due entries up to an index, which Raft must have released. */
    Batch redactBatch(long through) throws IOException {
        IndexRange rewritable = new IndexRange(Math.min(log.retainedFrom(), through), through);
        try (ErasureBatch batch = machine.erasure().next(rewritable, nowMillis(), BATCH_ENTRIES, shard.isWhole())) {
            if (batch.isEmpty()) {
                return Batch.NONE;
            }
            List<Long> entries = Mutation.ERASURE_SKIPPED.isOn() ? List.of() : afterFetching(batch);
            eraser.redact(log.name(), entries, (index, entry) -> checked(batch.redact(index, entry)));
            requireRunning();
            batch.done();
            return entries.size() < BATCH_ENTRIES ? Batch.LAST : Batch.FULL;
        }
    }

    /** Entries that were redacted by an older state must be in the log before the batch looks for them. */
    private List<Long> afterFetching(ErasureBatch batch) {
        fetching.writeLock().lock();
        try {
            return batch.entries();
        } finally {
            fetching.writeLock().unlock();
        }
    }

    /** Durably redacts one entry, whether or not it is queued. */
    void redactStored(long index) throws IOException {
        try (Redactor redactor = machine.erasure().redactor(nowMillis())) {
            eraser.redact(log.name(), List.of(index), (same, entry) -> checked(redactor.redact(index, entry)));
        }
    }

    /** Stores entries from another replica, without the bytes that this one knows to be gone. */
    void storeFetched(List<LogRecord> records) {
        fetching.readLock().lock();
        try {
            log.backfill(redact(records));
        } finally {
            fetching.readLock().unlock();
        }
    }

    List<LogRecord> redact(List<LogRecord> records) {
        if (machine.featureLevel() < FeatureLevel.DELETION) {
            return records;
        }
        try (Redactor redactor = machine.erasure().redactor(nowMillis())) {
            return records.stream().map(record -> redact(record, redactor)).toList();
        }
    }

    private LogRecord redact(LogRecord record, Redactor redactor) {
        if (record.kind() != LogRecord.Kind.DATA) {
            return record;
        }
        ByteString entry = UnsafeByteOperations.unsafeWrap(record.payload());
        ByteString redacted = checked(redactor.redact(record.index(), entry));
        return new LogRecord(record.kind(), record.index(), record.term(), redacted.asReadOnlyByteBuffer());
    }

    /** The state of a stopped replica may be wrong, or about to be dropped: it must not decide what is destroyed. */
    private ByteString checked(ByteString redacted) {
        requireRunning();
        return redacted;
    }

    private void requireRunning() {
        if (!isRunning()) {
            throw unavailable("the replica has stopped");
        }
    }

    private static ReplicationException unavailable(String why) {
        return new ReplicationException(Reason.REASON_NO_REPLICA, why);
    }

    /** The cluster's time: a wall clock that steps ahead must not erase messages that have not expired. */
    private long nowMillis() {
        return shard.clock().wallMillis();
    }
}
