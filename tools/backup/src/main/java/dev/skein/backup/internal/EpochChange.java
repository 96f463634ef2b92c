package dev.skein.backup.internal;

import com.google.common.base.Suppliers;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.skein.backup.internal.SharedSerials.Unrecorded;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.ShardFileReader;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.ChannelHash;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A shard across a forced recovery. The new epoch shares a prefix of each channel with the old one, and assigns the
 * later serials again. It records only the part that was known to be committed. The recovery may have kept more, which
 * shows in the times of its messages.
 */
final class EpochChange {

    private final ShardFile before;
    private final List<ShardFile> laterFiles;
    private final ShardFile full;
    private final ShardFile after;

    /** The last file that precedes the later ones. It is {@code before}, except {@link #toNamespace}. */
    private final ShardFile origin;

    private final SharedSerials shares;

    /** By channel, for those that go beyond the recorded prefix in the old epoch. */
    private final Supplier<Map<String, Tail>> tails;

    /**
     * @param earlier the files up to the last one of the old epoch
     * @param later the files of a later epoch, from its full copy on
     */
    EpochChange(List<ShardFile> earlier, List<ShardFile> later) {
        this(earlier, Optional.empty(), later, channel -> true, Unrecorded.NONE);
    }

    private EpochChange(
            List<ShardFile> earlier,
            Optional<ShardFile> origin,
            List<ShardFile> later,
            Predicate<String> channels,
            Unrecorded unrecorded) {
        this.before = earlier.getLast();
        this.origin = origin.orElse(before);
        this.shares = new SharedSerials(earlier, this.origin.epoch(), later.get(0), channels, unrecorded);
        this.laterFiles = later;
        this.full = later.get(0);
        this.tails = Suppliers.memoize(
                () -> origin.isPresent() ? Tail.ofCopy(shares) : Tail.ofRecovery(shares, earlier, full));
        this.after = later.getLast();
    }

    /**
     * The change to one shard of another namespace. If that was restored from this history, it records exactly what
     * they share. If it was created empty, they share nothing.
     *
     * @param origin the last file that precedes the other namespace; the earlier files end with it, or continue it
     */
    static EpochChange toNamespace(
            List<ShardFile> earlier,
            ShardFile origin,
            List<ShardFile> later,
            int shard,
            int shards,
            Unrecorded unrecorded) {
        return new EpochChange(
                earlier,
                Optional.of(origin),
                later,
                channel -> ChannelHash.shardOf(channel, shards) == shard,
                unrecorded);
    }

    @FunctionalInterface
    private interface Visitor {
        void visit(ChannelState old, long sharedSerial, List<ChannelState> later);
    }

    ShardFile before() {
        return before;
    }

    List<ShardFile> later() {
        return laterFiles;
    }

    ShardFile after() {
        return after;
    }

    /** The retained serials of the old epoch that the new one does not share, including those in gaps. */
    long lostSerials() {
        LongAdder lost = new LongAdder();
        join((old, shared, later) ->
                lost.add(Math.max(0, old.getLastSerial() - Math.max(shared, old.getFirstSerial() - 1))));
        return lost.sum();
    }

    /** Whether the recovery has certainly lost messages of the old epoch. */
    boolean hasLostSerials() {
        LongAdder lost = new LongAdder();
        forEachKeptSerial((old, kept) -> lost.add(Math.max(0, old.getLastSerial() - kept)));
        return lost.sum() > 0;
    }

    /**
     * The full copy as a file that continues the old epoch, unless the recovery has certainly lost part of that, or may
     * have lost part of a room. The later file's participants would then replace the earlier ones.
     */
    Optional<ShardFile> asIncrement() {
        return !hasLostSerials()
                        && !mayHaveLostRoomChanges()
                        && !shares.hasLostFloor()
                        && revived().isEmpty()
                ? Optional.of(full.asIncrement(repeatedRuns()))
                : Optional.empty();
    }

    /** The removals of the old epoch, with a gap of {@code NEW_EPOCH} for the serials that are certainly lost. */
    void forEachKept(Consumer<ChannelState> target) {
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(before))) {
            forEachKeptSerial((old, kept) -> {
                cut(old.getChannel(), cursor.find(old.getChannelBytes()), kept, target);
                target.accept(ChannelState.newBuilder()
                        .setChannel(old.getChannel())
                        .addGaps(HistoryGap.newBuilder()
                                .setFirstSerial(kept + 1)
                                .setLastSerial(Long.MAX_VALUE)
                                .setCause(GapCause.GAP_CAUSE_NEW_EPOCH))
                        .build());
            });
        }
    }

    /**
     * Passes on each channel of the old epoch with the last of its serials that the later one certainly shares. Beyond
     * the origin, a recovery may have assigned the serials again that another namespace had copied.
     */
    void forEachSharedSerial(ObjLongConsumer<ChannelState> target) {
        try (ChannelCursor copied = new ChannelCursor(Optional.of(origin))) {
            join((old, shared, records) -> {
                long known =
                        Math.max(copied.lastSerial(old.getChannelBytes()), SharedSerials.serialIn(old, origin.epoch()));
                target.accept(old, Math.min(shared, known));
            });
        }
    }

    /** Counts the retained serials that are removed only because the later epoch may have forgotten their channel. */
    void countForgotten(Shortfall target) {
        shares.forEach((old, share) ->
                target.add(old.getChannel(), share.assumed() - Math.max(share.recorded(), old.getFirstSerial() - 1)));
    }

    /**
     * Passes on each channel of the old epoch with the last serial that the recovery may have kept. Between the shared
     * serials and the first new one, the later epoch has no message to compare.
     */
    void forEachKeptSerial(ObjLongConsumer<ChannelState> target) {
        join((old, shared, later) -> {
            Tail tail = tails.get().get(old.getChannel());
            target.accept(old, tail == null ? shared : tail.possible());
        });
    }

    private boolean mayHaveLostRoomChanges() {
        LongAdder doubtful = new LongAdder();
        join((old, shared, _) -> doubtful.add(old.hasRoom() ? Math.max(0, old.getLastSerial() - shared) : 0));
        return doubtful.sum() > 0;
    }

    /** Whether an old majority added to the old epoch's files after the recovery. */
    boolean continuedBeyondRecovery() {
        return Tail.commonUntilMillis(before, full) < before.record().getTimeMs();
    }

    /** Counts the full copy's runs up to the old file's end. In its last millisecond, the serials decide. */
    private long repeatedRuns() {
        long endMillis = Tail.commonUntilMillis(before, full);
        LongAdder repeated = new LongAdder();
        Map<String, NavigableSet<Long>> atEnd = new HashMap<>();
        ShardFile.forEachRun(List.of(full), run -> {
            if (run.getTimeMs() < endMillis) {
                repeated.increment();
            } else if (run.getTimeMs() == endMillis) {
                atEnd.computeIfAbsent(run.getChannel(), name -> new TreeSet<>()).add(run.getFirstSerial());
            }
        });
        before.forEachChannel(old -> repeated.add(atEnd.getOrDefault(old.getChannel(), Collections.emptyNavigableSet())
                .headSet(old.getLastSerial(), true)
                .size()));
        return repeated.sum();
    }

    /** The messages that the later epoch has again, because the recovery lost their deletion or purge. */
    Shortfall revived() {
        Shortfall revived = new Shortfall();
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(before))) {
            join((old, shared, later) -> {
                RangeSet<Long> back = removed(cursor.find(old.getChannelBytes()));
                back.removeAll(removed(later));
                revived.add(old.getChannel(), count(back, 1, shared));
            });
        }
        shares.countRevived(revived);
        return revived;
    }

    /** Counts the messages of the old epoch whose serials the later one has removed, when it may have shared them. */
    void countMaybeRemoved(Shortfall target) {
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(before))) {
            join((old, shared, later) -> {
                Tail tail = tails.get().get(old.getChannel());
                if (tail != null) {
                    RangeSet<Long> gone = removed(later);
                    gone.removeAll(removed(cursor.find(old.getChannelBytes())));
                    target.add(
                            old.getChannel(), count(gone, shared + 1, Math.min(old.getLastSerial(), tail.possible())));
                }
            });
        }
    }

    /**
     * The lost messages that the old epoch had deleted or trimmed, in channels that kept earlier ones. The backup
     * cannot show which values they had replaced.
     */
    Shortfall lostAndRemoved() {
        Shortfall gone = new Shortfall();
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(before))) {
            forEachKeptSerial((old, kept) -> {
                RangeSet<Long> removed = removed(cursor.find(old.getChannelBytes()));
                gone.add(old.getChannel(), kept == 0 ? 0 : count(removed, kept + 1, old.getLastSerial()));
            });
        }
        return gone;
    }

    /** A recovery sets the log time back to the survivor's. Until the next entry, it does not date the new epoch. */
    static boolean isRewound(ShardFile before, ShardFile after) {
        return after.record().getTimeMs() < before.record().getTimeMs();
    }

    /** Whether the later file shows that the shard had moved on from the earlier one at a time. */
    boolean hasContinuedAt(long timeMillis) {
        boolean recorded = before.namespaceEpoch() == after.namespaceEpoch()
                && after.endOfEpoch(before.epoch()).stream().anyMatch(time -> time <= timeMillis);
        if (recorded || (!isRewound(before, after) && after.record().getTimeMs() <= timeMillis)) {
            return true;
        }
        try (ShardFileReader runs = after.runs()) {
            while (runs.hasNext()) {
                for (MessageRun run : runs.next().getRunsList()) {
                    if (run.getTimeMs() > before.record().getTimeMs()) {
                        return run.getTimeMs() <= timeMillis;
                    }
                }
            }
        }
        return false;
    }

    /** For each channel of the old epoch, what the later one has removed of the shared serials. */
    void forEachRemoval(Consumer<ChannelState> target) {
        join((old, shared, later) -> cut(old.getChannel(), later, shared, target));
    }

    /** Passes on the shared serials that the later epoch has superseded, where it has deleted messages of its own. */
    void forEachSupersededBeforeDeletion(BiConsumer<String, Range<Long>> target) {
        join((old, shared, later) -> {
            List<HistoryGap> gaps = later.stream()
                    .flatMap(state -> state.getGapsList().stream())
                    .toList();
            if (gaps.stream()
                    .anyMatch(gap -> gap.getCause() == GapCause.GAP_CAUSE_DELETED && gap.getLastSerial() > shared)) {
                gaps.stream()
                        .filter(gap ->
                                gap.getCause() == GapCause.GAP_CAUSE_SUPERSEDED && gap.getFirstSerial() <= shared)
                        .forEach(gap -> target.accept(
                                old.getChannel(),
                                Range.closed(gap.getFirstSerial(), Math.min(gap.getLastSerial(), shared))));
            }
        });
    }

    /** Passes on a channel's removals up to a serial. Without records, it was forgotten with all its messages. */
    private static void cut(String channel, List<ChannelState> records, long last, Consumer<ChannelState> target) {
        long first = records.isEmpty() ? Long.MAX_VALUE : records.get(0).getFirstSerial();
        ChannelState.Builder cut = ChannelState.newBuilder().setChannel(channel);
        target.accept(cut.setFirstSerial(Math.min(first, last + 1)).build());
        for (ChannelState state : records) {
            cut.clearFirstSerial().clearGaps();
            state.getGapsList().stream()
                    .filter(gap -> gap.getFirstSerial() <= last)
                    .forEach(gap -> cut.addGaps(gap.toBuilder().setLastSerial(Math.min(gap.getLastSerial(), last))));
            target.accept(cut.build());
        }
    }

    private void join(Visitor visitor) {
        Map<String, Tail> known = tails.get();
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(after))) {
            shares.forEach((old, share) -> {
                Tail tail = known.get(old.getChannel());
                visitor.visit(old, tail == null ? share.assumed() : tail.shared(), cursor.find(old.getChannelBytes()));
            });
        }
    }

    /** Without records, the channel was forgotten with all its messages. */
    private static RangeSet<Long> removed(List<ChannelState> channel) {
        RangeSet<Long> serials = TreeRangeSet.create(channel.isEmpty() ? List.of(Range.<Long>all()) : List.of());
        for (ChannelState state : channel) {
            serials.add(Range.closedOpen(0L, state.getFirstSerial()));
            state.getGapsList().stream()
                    .filter(gap -> gap.getCause() == GapCause.GAP_CAUSE_DELETED)
                    .forEach(gap -> serials.add(Range.closedOpen(gap.getFirstSerial(), gap.getLastSerial() + 1)));
        }
        return serials;
    }

    private static long count(RangeSet<Long> serials, long first, long last) {
        return serials.subRangeSet(Range.closedOpen(first, Math.max(first, last + 1))).asRanges().stream()
                .mapToLong(range -> range.upperEndpoint() - range.lowerEndpoint())
                .sum();
    }
}
