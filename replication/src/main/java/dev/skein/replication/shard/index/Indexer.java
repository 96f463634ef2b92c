package dev.skein.replication.shard.index;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a shard's {@link SegmentUpkeep} runs. Steps run one at a time on an executor that shards share. If they
 * fall behind, the apply thread takes them itself, which slows the publishers down. Thread-safe.
 */
public final class Indexer {

    /** Apply helps once the unsealed entries would fill so many segments. */
    private static final int BACKLOG_SEGMENTS_MAX = 4;

    /** Steps that follow each seal without a pause: more than the merges and deletions that one seal causes. */
    private static final int STEPS_PER_SEAL = 12;

    /** What the indexer must know about retention. */
    public interface Retained {
        /** Whether runs may be trimmed anywhere in the log, and not only at its beginning. */
        boolean thinsLog(Progress progress);

        /** The first retained serial of a channel; {@link Long#MAX_VALUE} if it was forgotten. */
        long firstSerial(StoreReader store, ByteRange channel);
    }

    /** What the apply thread reads without the lock. */
    private record Status(long sealedIndex, long sealedSerial, long oldestSegmentEnd) {}

    private final ShardStore store;
    private final Retained retained;
    private final LongSupplier trimmedRuns;
    private final Lock lock = new ReentrantLock(true);
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile Executor executor = Runnable::run;
    private volatile IndexLimits limits = IndexLimits.DEFAULT;
    private volatile Status status = new Status(0, 0, 0);
    private volatile long countedTrims;
    private volatile long sealThrough;
    private volatile @Nullable RuntimeException failure;

    // Guarded by the lock.
    private @Nullable SegmentUpkeep upkeep;
    private boolean stopped;

    /** An indexer that works on the apply thread until it is configured. */
    public Indexer(ShardStore store, Retained retained, LongSupplier trimmedRuns) {
        this.store = store;
        this.retained = retained;
        this.trimmedRuns = trimmedRuns;
    }

    /** Call it before apply. */
    public void configure(Executor threads, IndexLimits sizes) {
        executor = threads;
        limits = sizes;
    }

    /** The shard has just reached the level of postings, after this point. */
    public void startAfter(AppliedPoint point) {
        locked(segments -> {
            segments.startAfter(point);
            return true;
        });
    }

    /** Has everything up to an index sealed, however little that is. */
    public void seal(long index) {
        sealThrough = index;
        schedule();
    }

    /** A batch was written. Called by the apply thread, which gets any failure of an earlier step. */
    public void applied(Progress progress) {
        if (isUnsealed(progress, BACKLOG_SEGMENTS_MAX)) {
            locked(this::step);
        }
        if (isUnsealed(progress, 1)
                || progress.trimmedBelow > status.oldestSegmentEnd()
                || trimmedRuns.getAsLong() - countedTrims >= limits.sealMessages()) {
            schedule();
        }
        RuntimeException failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    /** Waits for the present step. No other follows until {@link #restart}. */
    public void stop() {
        lock.lock();
        try {
            stopped = true;
            upkeep = null;
        } finally {
            lock.unlock();
        }
    }

    /** Indexes what a snapshot has brought, before readers come. */
    public void restart() {
        lock.lock();
        try {
            stopped = false;
            failure = null;
            Progress progress = Progress.of(store);
            boolean more = progress.hasLevel(FeatureLevel.COMBINED);
            while (more) {
                more = locked(this::step) && isUnsealed(progress, 1);
            }
        } finally {
            lock.unlock();
        }
    }

    private void schedule() {
        if (queued.compareAndSet(false, true)) {
            try {
                executor.execute(this::run);
            } catch (RejectedExecutionException closing) {
                queued.set(false);
            }
        }
    }

    private void run() {
        queued.set(false);
        if (locked(this::step)) {
            schedule();
        }
    }

    private boolean locked(Predicate<SegmentUpkeep> work) {
        lock.lock();
        try {
            if (stopped) {
                return false;
            }
            SegmentUpkeep segments = upkeep != null ? upkeep : new SegmentUpkeep(store, limits);
            // After a failure, memory may be ahead of the store.
            upkeep = null;
            show(segments.list());
            boolean more = work.test(segments);
            show(segments.list());
            upkeep = segments;
            return more;
        } catch (RuntimeException failed) {
            failure = failed;
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether more may be due. */
    private boolean step(SegmentUpkeep segments) {
        Progress progress = Progress.of(store);
        boolean thins = retained.thinsLog(progress);
        long trims = trimmedRuns.getAsLong();
        segments.trimmed(thins ? trims - countedTrims : 0);
        countedTrims = trims;
        boolean seals = isUnsealed(progress, 1) || status.sealedIndex() < Math.min(sealThrough, progress.index);
        if (seals) {
            segments.seal(progress);
        }
        Predicate<PostingList> live =
                list -> !thins || retained.firstSerial(store, list.channel()) <= list.lastSerial();
        for (int i = 0; i < STEPS_PER_SEAL; i++) {
            if (!segments.tidy(progress.trimmedBelow, live)) {
                return seals;
            }
        }
        return true;
    }

    private boolean isUnsealed(Progress progress, long segments) {
        Status known = status;
        return progress.index - known.sealedIndex() >= segments * limits.sealEntries()
                || progress.shardSerial - known.sealedSerial() >= segments * limits.sealMessages();
    }

    private void show(SegmentList list) {
        status = new Status(
                list.sealedIndex,
                list.sealedSerial,
                list.segments.isEmpty() ? Long.MAX_VALUE : list.segments.get(0).lastIndex());
    }
}
