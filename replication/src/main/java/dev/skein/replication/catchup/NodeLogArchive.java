package dev.skein.replication.catchup;

import com.google.protobuf.ByteString;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.group.MessageArchive;
import dev.skein.replication.jraft.adapter.JRaftRuntime;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReadRepair;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.shard.read.EntrySource;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.wire.ByteRange;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A shard's entries in the node log. What a snapshot skipped is fetched from other replicas by its backfill. */
public final class NodeLogArchive implements MessageArchive, EntrySource {

    /** For a damaged entry; then its caller is sent to another replica. Longer than an answer of one peer that is up. */
    private static final Duration READER_WAITS = Duration.ofSeconds(3);

    private final GroupLog log;
    private final ReadRepair repair;
    private final Consumer<Throwable> onStorageFailure;
    private final ShardBackfill backfill;

    private volatile long jumpedTo;
    private volatile long loadedIndex;
    private volatile boolean stopped;
    private volatile @Nullable LongFunction<Optional<ByteBuffer>> recent;

    /** An archive. */
    public NodeLogArchive(GroupLog log, JRaftRuntime runtime, ShardBackfill backfill) {
        this.log = log;
        this.repair = runtime.repair();
        this.onStorageFailure = runtime.onStorageFailure();
        this.backfill = backfill;
    }

    /** Connects the source of entries that are applied but not on this node's disk yet. */
    public void attach(LongFunction<Optional<ByteBuffer>> recentEntries) {
        recent = recentEntries;
    }

    public GroupLog log() {
        return log;
    }

    /** Replaces {@link GroupLog#backfill} as the way in which fetched entries are stored. */
    public void storeFetchedWith(Consumer<List<LogRecord>> store) {
        backfill.storeWith(store);
    }

    /** The state's index in the last snapshot that was loaded. While one is being loaded, an upper bound of it. */
    public long loadedIndex() {
        return loadedIndex;
    }

    /** Whether the replica is closed or fenced. */
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public void jumpsTo(long index) {
        jumpedTo = index;
        loadedIndex = index;
    }

    @Override
    public void jumped(long stateIndex) {
        loadedIndex = stateIndex;
    }

    @Override
    public Optional<ByteString> read(long index) {
        if (mayBeStale(index)) {
            return Optional.empty();
        }
        // An entry may be written, and leave memory, between the first two looks.
        return stored(index)
                .or(() -> unwritten(index))
                .or(() -> stored(index))
                .map(payload -> ByteRange.of(payload).toByteString());
    }

    @Override
    public Optional<RecordBytes> open(long index) {
        return mayBeStale(index) ? Optional.empty() : log.open(index);
    }

    private boolean mayBeStale(long index) {
        return index <= jumpedTo && isJumping() && index > log.committedIndex();
    }

    /** The state has gone on behind another node's snapshot, and Raft hasn't told the log yet: it doesn't know what it misses. */
    private boolean isJumping() {
        return log.firstIndex() <= jumpedTo && jumpedTo > log.committedIndex();
    }

    private Optional<ByteBuffer> stored(long index) {
        try {
            return payload(index);
        } catch (NodeLogDamagedException damaged) {
            if (repair.mend(damaged, READER_WAITS)) {
                return payload(index);
            }
            throw new ReplicationException(
                    Reason.REASON_NO_REPLICA,
                    "group " + log.name() + ": entry " + index + " is corrupt on this node and is being repaired");
        }
    }

    private Optional<ByteBuffer> payload(long index) {
        try {
            return log.read(index).map(record -> record.payload().duplicate());
        } catch (UncheckedIOException failure) {
            onStorageFailure.accept(failure);
            throw failure;
        }
    }

    private Optional<ByteBuffer> unwritten(long index) {
        LongFunction<Optional<ByteBuffer>> inMemory = recent;
        return inMemory == null ? Optional.empty() : inMemory.apply(index).map(ByteBuffer::duplicate);
    }

    @Override
    public boolean isWholeFrom(long index) {
        return !isJumping() && !misses(index);
    }

    private boolean misses(long index) {
        return log.missingFrom(index).isPresent();
    }

    @Override
    public void keepOnly(RetainedEntries retained) {
        log.retainFrom(retained.from());
        log.letGo(retained.gaps());
    }

    @Override
    public void committed(long index, long term) {
        log.committed(index, term);
    }

    @Override
    public void fetchMissing(long index, Predicate<IndexRange> needed) {
        backfill.fetchFrom(index, needed);
    }

    @Override
    public void skip(IndexRange entries) {
        backfill.skip(entries);
    }

    @Override
    public CatchUpReport progress(long index) {
        return backfill.report(index);
    }

    @Override
    public void stopFetching() {
        stopped = true;
        backfill.stop();
    }
}
