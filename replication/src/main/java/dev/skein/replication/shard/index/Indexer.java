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

    /** Steps that come before the next seal: more than the merges and deletions that one seal causes. */
    private static final int STEPS_PER_SEAL = 12;

    /** What the indexer must know about retention. */
    public interface Retained {
        /** Whether runs may be trimmed anywhere in the log, and not only at its beginning. */
        boolean thinsLog(Progress progress);

        /** Whether any posting of a range of serials may still be searched. */
        boolean isNeeded(StoreReader store, ByteRange channel, long firstSerial, long lastSerial);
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
    private int stepsOwed;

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
        catchUp(progress, BACKLOG_SEGMENTS_MAX);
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
        } finally {
            lock.unlock();
        }
        Progress progress = Progress.of(store);
        if (progress.hasLevel(FeatureLevel.COMBINED)) {
            locked(segments -> {
                // The snapshot may have trimmed any of the postings.
                segments.trimmed(retained.thinsLog(progress) ? segments.list().postings() : 0);
                return true;
            });
            catchUp(progress, 1);
            schedule();
        }
    }

    private void catchUp(Progress progress, int segmentsMax) {
        boolean more = isUnsealed(progress, segmentsMax);
        while (more) {
            more = locked(segments -> isUnsealed(progress, segmentsMax) && step(segments));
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

    /** Other shards get the thread after some steps. */
    private void run() {
        queued.set(false);
        for (int i = 0; i < STEPS_PER_SEAL; i++) {
            if (!locked(this::step)) {
                return;
            }
        }
        schedule();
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
        Predicate<PostingList> live =
                list -> !thins || retained.isNeeded(store, list.channel(), list.firstSerial(), list.lastSerial());
        boolean sealDue = isUnsealed(progress, 1) || status.sealedIndex() < Math.min(sealThrough, progress.index);
        if ((!sealDue || stepsOwed > 0) && segments.tidy(progress.trimmedBelow, live)) {
            stepsOwed = Math.max(0, stepsOwed - 1);
            return true;
        }
        if (sealDue) {
            segments.seal(progress);
            stepsOwed = STEPS_PER_SEAL;
        }
        return sealDue;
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
