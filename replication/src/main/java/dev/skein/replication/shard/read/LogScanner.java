package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.row.Ancestor;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreView;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads a shard in log order: from its recent entries in memory, or from one view of the store and the log.
 * Thread-safe; the apply thread reports what it has applied.
 */
public final class LogScanner implements ShardScanner {

    /** A view may be older than what the log has released since, so a missing entry is tried with a fresh one. */
    private static final int ATTEMPTS = 3;

    private final Supplier<StoreView> views;
    private final StoredEntries entries;
    private final TimeSource time;
    private final RecentEntries recent;
    private final PatternWatches watches = new PatternWatches();

    LogScanner(Supplier<StoreView> views, StoredEntries entries, TimeSource time) {
        this.views = views;
        this.entries = entries;
        this.time = time;
        this.recent = new RecentEntries(time);
    }

    /** An entry was applied, after which its batch has this many slices. */
    public void applied(long index, int slices) {
        recent.applied(index, slices);
    }

    /**
     * The batch has become visible in the store, or the state was replaced.
     *
     * @param continues false if the batch has deleted or restored messages, or begun an epoch
     * @param outdated it may have trimmed or superseded messages up to this shard serial
     */
    public void show(Progress progress, List<TailSlice> slices, boolean continues, long outdated) {
        if (outdated != 0 && ChannelLimits.thinsLog(progress)) {
            entries.mayHoldErased = true;
        }
        recent.show(progress, slices, continues, outdated, !watches.isEmpty());
        // A watch that is added after this check is followed by a scan, which sees the batch.
        if (!watches.isEmpty()) {
            watches.appended(slices);
        }
    }

    /** The batch that was just shown has deleted or superseded these messages. */
    public void removed(ChannelKey channel, HistoryGap gap) {
        if (!watches.isEmpty()) {
            watches.removed(channel.toString(), gap);
        }
    }

    /** Frees the memory of entries that are no longer recent. Call it periodically, from any thread. */
    public void expire() {
        recent.expire();
    }

    /** Whether anybody waits for new messages. */
    public boolean isWatched() {
        return !watches.isEmpty();
    }

    /** Ends all watches, and frees the recent entries. */
    public void loseAll() {
        recent.clear();
        watches.loseAll();
    }

    @Override
    public ShardPosition end() {
        return recent.end();
    }

    @Override
    public ShardPosition seek(long timeMillis) {
        try (StoreView view = views.get()) {
            return new LogIndexReader(view, Progress.of(view)).seek(timeMillis);
        }
    }

    @Override
    public ScanPage scan(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax) {
        for (int attempt = 1; ; attempt++) {
            try (StoreView view = views.get()) {
                Progress progress = Progress.of(view);
                ScanCollector page = new ScanCollector(
                        inEpoch(progress, from), LogIndexReader.end(progress), time.wallMillis(), eventsMax, bytesMax);
                return from.shardSerial() >= progress.shardSerial
                        ? page.page()
                        : new ScanReader(view, progress, entries, pattern, page).read();
            } catch (EntryMissingException missing) {
                if (attempt == ATTEMPTS) {
                    throw new ReplicationException(Reason.REASON_NO_REPLICA, "this replica's " + missing.getMessage());
                }
            }
        }
    }

    @Override
    public Optional<ScanPage> scanRecent(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax) {
        return recent.scan(pattern, from, eventsMax, bytesMax, false);
    }

    @Override
    public Optional<ScanPage> scanLive(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax) {
        return recent.scan(pattern, from, eventsMax, bytesMax, true);
    }

    @Override
    public Count count(ChannelPattern pattern, ShardPosition from, int runsMax) {
        try (StoreView view = views.get()) {
            Progress progress = Progress.of(view);
            return new LogIndexReader(view, progress)
                    .count(pattern, inEpoch(progress, from), runsMax, Math.max(time.wallMillis(), progress.logTime));
        }
    }

    @Override
    public Watch watch(ChannelPattern pattern, Listener listener) {
        return watches.add(pattern, listener);
    }

    /** A position of an earlier epoch holds if a forced recovery kept the log up to it. A restore writes a new log. */
    private static ShardPosition inEpoch(Progress progress, ShardPosition position) {
        if (position.epoch() == 0 || position.epoch() == progress.epoch()) {
            return position;
        }
        String present = Long.toUnsignedString(progress.epoch());
        Ancestor ancestor = progress.ancestors.stream()
                .filter(each -> each.epoch() == position.epoch())
                .findFirst()
                .orElseThrow(() -> new ReplicationException(Errors.of(
                        Reason.REASON_WRONG_EPOCH,
                        Checks.text("epoch", Long.toUnsignedString(position.epoch()), present),
                        Map.of("epoch", present))));
        if (position.shardSerial() > ancestor.endShardSerial()) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_POSITION_LOST,
                    Checks.text(
                            "shard serial",
                            position.shardSerial(),
                            "one that the restore or forced recovery has kept; subscribe from a time instead"),
                    Map.of("epoch", present, "time_ms", Long.toString(position.timeMillis()))));
        }
        // Its index and time may come from entries without messages that were lost.
        return new ShardPosition(
                progress.epoch(), Math.min(position.index(), ancestor.endIndex()), position.shardSerial(), 0);
    }
}
