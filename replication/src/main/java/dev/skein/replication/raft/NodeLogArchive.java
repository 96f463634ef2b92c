package dev.skein.replication.raft;

import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.group.MessageArchive;
import dev.skein.replication.link.EntryFetch;
import dev.skein.replication.link.EntrySink;
import dev.skein.replication.link.RaftLinks;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReadRepair;
import dev.skein.replication.shard.EntrySource;
import dev.skein.replication.shard.RetainedEntries;
import dev.skein.wire.ByteRange;
import dev.skein.wire.Errors;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's entries in the node log. What a snapshot skipped is fetched from another replica, range by range; an interrupted fetch
 * goes on where it stopped, because what has arrived is no longer missing.
 */
public final class NodeLogArchive implements MessageArchive, EntrySource {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLogArchive.class);

    /** A fetch that brings nothing for so long is given up; the next one goes on where it stopped. */
    private static final long IDLE_SECONDS_MAX = 10;

    /** For a damaged entry; then its caller is sent to another replica. Longer than an answer of one peer that is up. */
    private static final Duration READER_WAITS = Duration.ofSeconds(3);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final GroupLog log;
    private final RaftLinks links;
    private final ReadRepair repair;
    private final Consumer<Throwable> onStorageFailure;
    /** Entries that are sent although they are here cost less than another question. */
    private static final long NEAR = 256;

    private final Supplier<List<NodeId>> replicas;
    private final Executor fetcher;
    private final AtomicBoolean fetching = new AtomicBoolean();
    private volatile long pausedUntilNanos = System.nanoTime();
    // Owned by the fetch under way.
    private int attempts;

    private volatile long jumpedTo;
    private volatile @Nullable LongFunction<Optional<ByteBuffer>> recent;

    /**
     * An archive.
     *
     * @param replicas other nodes that may have the entries
     * @param fetcher runs fetches, which block
     */
    public NodeLogArchive(GroupLog log, JRaftRuntime runtime, Supplier<List<NodeId>> replicas, Executor fetcher) {
        this.log = log;
        this.links = runtime.links();
        this.repair = runtime.repair();
        this.onStorageFailure = runtime.onStorageFailure();
        this.replicas = replicas;
        this.fetcher = fetcher;
    }

    /** Connects the source of entries that are applied but not on this node's disk yet. */
    public void attach(LongFunction<Optional<ByteBuffer>> recentEntries) {
        recent = recentEntries;
    }

    @Override
    public void jumpsTo(long index) {
        jumpedTo = index;
    }

    @Override
    public Optional<ByteString> read(long index) {
        if (index <= jumpedTo && isJumping() && index > log.committedIndex()) {
            return Optional.empty();
        }
        // An entry may be written, and leave memory, between the first two looks.
        return stored(index).or(() -> unwritten(index)).or(() -> stored(index)).map(payload -> ByteRange.of(payload)
                .toByteString());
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
            throw new ReplicationException(Errors.of(
                    Reason.REASON_NO_REPLICA,
                    "group " + log.name() + ": entry " + index + " is damaged here and is being mended"));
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
    public void fetchMissing(long index, Predicate<IndexRange> needed, Optional<NodeId> from) {
        boolean due = System.nanoTime() - pausedUntilNanos >= 0;
        if (due && misses(index) && fetching.compareAndSet(false, true)) {
            fetcher.execute(() -> {
                try {
                    fetch(index, needed, from);
                    pausedUntilNanos = System.nanoTime() + (misses(index) ? RETRY_NANOS : 0);
                } catch (RuntimeException failed) {
                    pausedUntilNanos = System.nanoTime() + RETRY_NANOS;
                    LOG.info("group {}: fetching older entries failed, will go on: {}", log.name(), failed.toString());
                } finally {
                    fetching.set(false);
                }
            });
        }
    }

    // The preferred node first; if it doesn't have what is missing, the others in turn.
    private void fetch(long index, Predicate<IndexRange> needed, Optional<NodeId> preferred) {
        List<NodeId> others = replicas.get();
        if (others.isEmpty()) {
            return;
        }
        int attempt = attempts++;
        NodeId source = preferred
                .filter(node -> attempt == 0 && others.contains(node))
                .orElseGet(() -> others.get(Math.floorMod(attempt, others.size())));
        for (IndexRange wanted : wanted(log.missing(), index, log::gapAt)) {
            Backfill backfill = new Backfill(log, wanted, needed);
            try (EntryFetch fetch = links.fetchEntries(source, log.name(), wanted.from(), wanted.to(), backfill)) {
                backfill.await();
            }
        }
        if (!misses(index)) {
            attempts = 0;
            LOG.info("group {}: older entries fetched from {}", log.name(), source);
        }
    }

    /**
     * What to ask for: each question takes a round trip, and gaps may have cut what is missing into thousands of pieces.
     *
     * @param missing ascending
     * @param index nothing before it is wanted
     */
    static List<IndexRange> wanted(List<IndexRange> missing, long index, LongFunction<Optional<IndexRange>> gapAt) {
        List<IndexRange> wanted = new ArrayList<>();
        for (IndexRange range : missing) {
            if (range.to() < index) {
                continue;
            }
            IndexRange before = wanted.isEmpty() ? null : wanted.get(wanted.size() - 1);
            boolean near = before != null
                    && (range.from() - before.to() <= NEAR
                            || gapAt.apply(before.to() + 1)
                                    .filter(gap -> gap.to() == range.from() - 1)
                                    .isPresent());
            if (near) {
                wanted.set(wanted.size() - 1, new IndexRange(before.from(), range.to()));
            } else {
                wanted.add(new IndexRange(Math.max(range.from(), index), range.to()));
            }
        }
        return wanted;
    }

    /**
     * Stores what arrives, if it is what was sent. What the other side has let go of may still be needed here, by a state that is behind its: it stays missing until this state is as far.
     */
    private static final class Backfill implements EntrySink {

        private final GroupLog log;
        private final IndexRange range;
        private final Predicate<IndexRange> needed;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile long arrivedNanos = System.nanoTime();

        Backfill(GroupLog log, IndexRange range, Predicate<IndexRange> needed) {
            this.log = log;
            this.range = range;
            this.needed = needed;
        }

        @Override
        public void entries(List<FetchedEntry> entries) {
            log.backfill(entries.stream()
                    .map(this::record)
                    .filter(record -> record.kind() != LogRecord.Kind.GAP
                            || !needed.test(new IndexRange(record.term(), record.index())))
                    .toList());
            arrivedNanos = System.nanoTime();
        }

        private LogRecord record(FetchedEntry entry) {
            CRC32C crc = new CRC32C();
            crc.update(entry.getData().asReadOnlyByteBuffer());
            if ((int) crc.getValue() != entry.getCrc()
                    || entry.getIndex() < range.from()
                    || entry.getIndex() > range.to()) {
                throw new IllegalStateException("entry " + entry.getIndex() + ": not asked for, or checksum is wrong");
            }
            if (entry.getKind() == 1 + LogRecord.Kind.GAP.ordinal()) {
                return LogRecord.gap(new IndexRange(Math.max(entry.getTerm(), range.from()), entry.getIndex()));
            }
            return new LogRecord(
                    entry.getData().isEmpty() ? LogRecord.Kind.NO_OP : LogRecord.Kind.DATA,
                    entry.getIndex(),
                    entry.getTerm(),
                    entry.getData().asReadOnlyByteBuffer());
        }

        @Override
        public void completed() {
            done.complete(null);
        }

        @Override
        public void failed(Throwable cause) {
            done.completeExceptionally(cause);
        }

        // Waits as long as something arrives now and then.
        void await() {
            while (true) {
                try {
                    done.get(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
                    return;
                } catch (TimeoutException slow) {
                    if (System.nanoTime() - arrivedNanos > TimeUnit.SECONDS.toNanos(IDLE_SECONDS_MAX)) {
                        throw new IllegalStateException("nothing arrived for " + IDLE_SECONDS_MAX + " s", slow);
                    }
                } catch (ExecutionException failed) {
                    throw new IllegalStateException(failed.toString(), failed);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted", interrupted);
                }
            }
        }
    }
}
