package dev.skein.replication.catchup;

import dev.skein.core.NodeId;
import dev.skein.core.RecentRate;
import dev.skein.core.TimeSource;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.catchup.SliceQueue.Slice;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the entries that one replica is missing, newest first. Each slice is requested from the nearest node, and
 * what that node does not deliver is requested from the next.
 *
 * <p>The log's list of missing ranges is the only record of progress, so a fetch resumes after a cut link or a
 * restart. Slices are adjacent, so the list grows by at most one range for each slice in flight. Thread-safe.
 */
public final class ShardBackfill {

    private static final Logger LOG = LoggerFactory.getLogger(ShardBackfill.class);

    /** After no node responded, and between two passes. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Backfiller node;
    private final GroupLog log;
    private final Supplier<List<Candidate>> candidates;
    private final Executor threads;
    private final TimeSource time;
    private final SourceOrder order;

    private volatile long oldest;
    private volatile Consumer<List<LogRecord>> store;
    private volatile Predicate<IndexRange> needed = range -> true;
    private volatile Optional<IndexRange> skipped = Optional.empty();

    // Guarded by this.
    private final RecentRate rate;
    private SliceQueue pass;
    private Optional<NodeId> lastSource = Optional.empty();
    /** Queued or running. */
    private int tasks;

    private long pausedUntilNanos;
    private boolean stopped;

    ShardBackfill(
            Backfiller node, GroupLog log, Supplier<List<Candidate>> candidates, Executor threads, TimeSource time) {
        this.node = node;
        this.log = log;
        this.store = log::backfill;
        this.candidates = candidates;
        this.threads = threads;
        this.time = time;
        this.order = new SourceOrder(time);
        this.rate = new RecentRate(Duration.ofSeconds(5), time.nanoTime());
        this.pass = new SliceQueue(List.of(), log::gapAt);
        this.pausedUntilNanos = time.nanoTime();
    }

    /**
     * Starts or continues fetching what is missing from an index on. Must be called again while something is missing.
     * Does not block.
     *
     * @param holdsMessages whether any entry of a range holds a retained message
     */
    public synchronized void fetchFrom(long index, Predicate<IndexRange> holdsMessages) {
        oldest = index;
        needed = holdsMessages;
        if (tasks == 0 && pass.isEmpty() && !isPaused()) {
            pass = new SliceQueue(missingFrom(index), log::gapAt);
        }
        startTasks();
    }

    /**
     * Records these entries as a gap instead of fetching them. A source serves nothing after its last applied command,
     * so on a quiet shard the configuration entries at the end of a snapshot would never arrive.
     */
    void skip(IndexRange withoutCommands) {
        skipped = Optional.of(withoutCommands);
    }

    void storeWith(Consumer<List<LogRecord>> next) {
        store = next;
    }

    /** Requests nothing more. */
    public synchronized void stop() {
        stopped = true;
    }

    /** Progress with the entries from an index on. */
    public CatchUpReport report(long index) {
        long missing = missingFrom(index).stream()
                .mapToLong(range -> range.to() - Math.max(range.from(), index) + 1)
                .sum();
        synchronized (this) {
            return new CatchUpReport(missing, rate.bytesPerSecond(time.nanoTime()), lastSource);
        }
    }

    private List<IndexRange> missingFrom(long index) {
        return log.missing().stream().filter(range -> range.to() >= index).toList();
    }

    private boolean isPaused() {
        return stopped || !node.hasSpace() || time.nanoTime() - pausedUntilNanos < 0;
    }

    private synchronized void pause() {
        pausedUntilNanos = time.nanoTime() + PAUSE_NANOS;
    }

    private void startTasks() {
        try {
            while (tasks < Backfiller.THREADS && !pass.isEmpty() && !isPaused()) {
                threads.execute(this::run);
                tasks++;
            }
        } catch (RejectedExecutionException closing) {
            stopped = true;
        }
    }

    private void run() {
        try {
            fetchSlice();
        } catch (InterruptedException closing) {
            stop();
            Thread.currentThread().interrupt();
        } catch (RuntimeException failed) {
            LOG.warn("group {}: fetching older entries failed and will be retried", log.name(), failed);
            pause();
        } finally {
            endTask();
        }
    }

    private synchronized void endTask() {
        tasks--;
        startTasks();
        if (tasks == 0 && pass.isEmpty()) {
            if (log.missingFrom(oldest).isPresent()) {
                pause();
            } else {
                LOG.info("group {}: older entries fetched", log.name());
            }
        }
    }

    private void fetchSlice() throws InterruptedException {
        skipped.flatMap(this::missingWithin)
                .filter(needed.negate())
                .ifPresent(range -> store.accept(List.of(LogRecord.gap(range))));
        List<NodeId> sources = order.of(
                node.reachable(candidates.get()), source -> node.route(source).rttNanos());
        if (sources.isEmpty()) {
            pause();
            return;
        }
        Optional<Slice> slice = claim(node.route(sources.get(0)).budget().bytes());
        if (slice.isPresent()) {
            node.pay(fetch(slice.get(), sources));
        }
    }

    private synchronized Optional<Slice> claim(long bytes) {
        return isPaused() ? Optional.empty() : pass.next(bytes, oldest);
    }

    /** Asks one source after the other until the slice is here. Returns the bytes received. */
    private long fetch(Slice slice, List<NodeId> sources) throws InterruptedException {
        long bytes = 0;
        boolean responded = false;
        for (NodeId source : sources) {
            Optional<IndexRange> rest = missingWithin(slice.range());
            if (rest.isEmpty()) {
                break;
            }
            SliceSink sink = new SliceSink(store, rest.get(), needed);
            Optional<SliceSink.End> end = request(source, rest.get(), sink);
            bytes += sink.bytes();
            responded |= end.isPresent();
            if (end.equals(Optional.of(SliceSink.End.TOO_LARGE))) {
                split(rest.get(), sink);
                return bytes;
            }
        }
        finish(slice, bytes, responded);
        return bytes;
    }

    /** Empty when the request failed. */
    private Optional<SliceSink.End> request(NodeId source, IndexRange range, SliceSink sink)
            throws InterruptedException {
        try {
            SliceSink.End end = node.fetch(source, log.name(), range, sink);
            order.responded(source);
            return Optional.of(end);
        } catch (ExecutionException | TimeoutException failed) {
            if (order.failed(source)) {
                LOG.info("group {}: no older entries from {}: {}", log.name(), source, failed.getMessage());
            }
            return Optional.empty();
        } finally {
            received(source, sink.bytes());
        }
    }

    private synchronized void received(NodeId source, long bytes) {
        if (bytes > 0) {
            rate.add(bytes, time.nanoTime());
            lastSource = Optional.of(source);
        }
    }

    private synchronized void split(IndexRange requested, SliceSink sink) {
        pass.measured(sink.entryCount(), sink.bytes());
        pass.putBack(new IndexRange(sink.lastIndex() + 1, requested.to()));
    }

    private synchronized void finish(Slice slice, long bytes, boolean responded) {
        if (responded) {
            pass.measured(slice.range().to() - slice.range().from() + 1, bytes);
        } else if (missingWithin(slice.range()).isPresent()) {
            pass.failed(slice);
            pause();
        }
    }

    /** From the first missing index of a range to its last missing one. */
    private Optional<IndexRange> missingWithin(IndexRange range) {
        long from = Long.MAX_VALUE;
        long to = 0;
        Optional<IndexRange> hole = log.missingFrom(range.from());
        while (to < range.to() && hole.isPresent() && hole.get().from() <= range.to()) {
            from = Math.min(from, Math.max(range.from(), hole.get().from()));
            to = Math.min(range.to(), hole.get().to());
            hole = log.missingFrom(to + 1);
        }
        return from <= to ? Optional.of(new IndexRange(from, to)) : Optional.empty();
    }
}
