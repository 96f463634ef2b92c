package dev.skein.replication.shard;

import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.shard.change.GoneQueue;
import dev.skein.replication.shard.change.SurplusChanges;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.channel.Expiry;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a timer work on a shard's state between batches, so that a shard without traffic is cleaned up too. Thread-safe.
 */
public final class Housekeeping {

    private final ShardStore store;
    private final LoadGuard guard;

    // Guarded by `this`. While not paused, whoever holds the lock owns the state in place of the apply thread.
    private @Nullable ShardState state;
    private boolean paused;
    private boolean wanted;
    private boolean hasGaps;
    private boolean sweeping;
    private long restoredAgeMillis;
    private long importedSerial;
    private long nextExpiryMillis = Long.MAX_VALUE;

    /** Channels that apply left over the limit, for the leader. On a follower it fills up and stays so. */
    private final Set<String> leftOver = new HashSet<>();

    private boolean leftOverDropped;

    /** Written by the apply thread only. */
    private volatile long cleanupNanos;

    Housekeeping(ShardStore store, LoadGuard guard) {
        this.store = store;
        this.guard = guard;
    }

    /** How long an entry of cleanup has recently taken to apply here. Rises at once and falls gradually. */
    public long cleanupNanos() {
        return cleanupNanos;
    }

    void cleanupTook(long nanos) {
        long before = cleanupNanos;
        cleanupNanos = Math.max(nanos, (3 * before + nanos) / 4);
    }

    /**
     * Does a bounded step of local work, which changes no result: on the calling thread if no batch is in progress,
     * else at the end of that batch. Every active replica calls it several times a second.
     */
    public synchronized void tidy() {
        wanted = paused;
        if (!paused && state != null && state.isUntidy()) {
            state.tidy();
            state.flush(store);
        }
    }

    /** Whether {@link #tidy} may have work. */
    public synchronized boolean isUntidy() {
        return paused || (state != null && state.isUntidy());
    }

    /** No message id expires and no producer can be removed before this log time. */
    public synchronized long nextExpiryMillis() {
        return nextExpiryMillis;
    }

    /** Whether a sweep of {@link Expiry} needs further entries. */
    public synchronized boolean isSweeping() {
        return sweeping;
    }

    /** See {@link Expiry#nextWatermark}. */
    public long nextWatermark(long beforeMillis) {
        try (StoreView view = view()) {
            return Expiry.nextWatermark(view, beforeMillis);
        }
    }

    /** Moves left-over channels to a backlog while it has space. True if some were dropped: a scan must find them. */
    synchronized boolean moveLeftOver(Set<String> backlog) {
        Iterator<String> names = leftOver.iterator();
        while (names.hasNext() && backlog.size() < ChannelBacklog.CHANNELS_MAX) {
            backlog.add(names.next());
            names.remove();
        }
        boolean dropped = leftOverDropped;
        leftOverDropped = false;
        return dropped;
    }

    /** The messages whose changes are to be removed by a log time. */
    public List<GoneMessage> gone(GoneQueue queue, long millis) {
        try (StoreView view = view()) {
            return queue.due(view, millis);
        }
    }

    /** See {@link SurplusChanges#find}. */
    public List<GoneMessage> surplus(SurplusChanges changes) {
        try (StoreView view = view()) {
            return changes.find(view);
        }
    }

    /** See {@link GoneQueue#hasOrphans}. */
    public boolean hasOrphans(GoneQueue queue, long millis) {
        try (StoreView view = view()) {
            return queue.hasOrphans(view, millis);
        }
    }

    /** Whether any channel has ever had a stored gap. */
    synchronized boolean hasGaps() {
        return hasGaps;
    }

    synchronized void update(RestoredExpiry expiry) {
        expiry.follow(restoredAgeMillis, importedSerial);
    }

    StoreView view() {
        return guard.view(store);
    }

    /** The apply thread takes the state. If it fails, it never resumes. */
    synchronized void pause() {
        paused = true;
    }

    /** The apply thread has written all its changes. */
    synchronized void resume() {
        paused = false;
        if (wanted) {
            tidy();
        }
    }

    /** The state after a batch, a start or a snapshot load. */
    synchronized void show(ShardState present) {
        state = present;
        hasGaps = present.progress.hasGaps;
        sweeping = present.progress.expiryWatermark != 0;
        restoredAgeMillis = ChannelLimits.restoredAgeMillis(present.progress);
        importedSerial = present.progress.importedSerial;
        nextExpiryMillis = present.nextExpiryMillis();
        for (String channel : present.takeLeftOver()) {
            if (leftOver.size() < ChannelBacklog.CHANNELS_MAX) {
                leftOver.add(channel);
            } else {
                leftOverDropped = true;
            }
        }
    }
}
