package dev.skein.replication.catchup;

import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.jraft.rpc.EntrySink;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks and stores the entries of one request. The source may have dropped entries that this replica's older state
 * still needs. Those stay missing until this state has advanced as far.
 */
final class SliceSink implements EntrySink {

    /** A request that delivers nothing for so long has failed. */
    private static final long IDLE_SECONDS_MAX = 10;

    /** A slice whose entries are far larger than expected is cancelled here, so that it cannot evade the rate limit. */
    private static final long BYTES_MAX = 2 * SliceBudget.BYTES_MAX;

    /** Index, term, checksum and framing of an entry on the wire. */
    private static final int ENTRY_OVERHEAD_BYTES = 20;

    /** How a request ended. */
    enum End {
        /** The source sent all that it has of the range. */
        COMPLETE,
        TOO_LARGE
    }

    private final Consumer<List<LogRecord>> store;
    private final IndexRange range;
    private final Predicate<IndexRange> needed;
    private final CompletableFuture<End> end = new CompletableFuture<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong entries = new AtomicLong();
    private volatile long lastIndex;

    SliceSink(Consumer<List<LogRecord>> store, IndexRange range, Predicate<IndexRange> needed) {
        this.store = store;
        this.range = range;
        this.needed = needed;
        this.lastIndex = range.from() - 1;
    }

    long bytes() {
        return bytes.get();
    }

    long entryCount() {
        return entries.get();
    }

    /** The last index received. */
    long lastIndex() {
        return lastIndex;
    }

    @Override
    public void entries(List<FetchedEntry> batch) {
        if (batch.isEmpty() || end.isDone()) {
            return;
        }
        store.accept(batch.stream()
                .map(this::record)
                .filter(record -> record.kind() != LogRecord.Kind.GAP
                        || !needed.test(new IndexRange(record.term(), record.index())))
                .toList());
        lastIndex = batch.getLast().getIndex();
        entries.addAndGet(batch.size());
        long total = bytes.addAndGet(batch.stream()
                .mapToLong(entry -> entry.getData().size() + ENTRY_OVERHEAD_BYTES)
                .sum());
        if (total > BYTES_MAX && lastIndex < range.to()) {
            end.complete(End.TOO_LARGE);
        }
    }

    @SuppressWarnings("EnumOrdinal") // The order of the kinds is the wire format.
    private LogRecord record(FetchedEntry entry) {
        if (entry.getIndex() < range.from() || entry.getIndex() > range.to()) {
            throw new IllegalStateException(
                    "index: " + entry.getIndex() + " (expected: " + range.from() + " to " + range.to() + ")");
        }
        int crc = Crc32c.of(entry.getData());
        if (crc != entry.getCrc()) {
            throw new IllegalStateException(
                    "checksum of entry " + entry.getIndex() + ": " + crc + " (expected: " + entry.getCrc() + ")");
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
        end.complete(End.COMPLETE);
    }

    @Override
    public void failed(Throwable cause) {
        end.completeExceptionally(cause);
    }

    /** Blocks for as long as entries keep arriving. */
    End await() throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long before = bytes();
            try {
                return end.get(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (TimeoutException slow) {
                if (bytes() == before) {
                    throw new TimeoutException("nothing arrived for " + IDLE_SECONDS_MAX + " s");
                }
            }
        }
    }
}
