package dev.skein.backup.internal;

import com.google.common.base.Suppliers;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * How much of each channel a later history shares with an earlier one. Its first file says so, because forgetting a
 * channel drops that record.
 *
 * <p>A channel may have been forgotten before that file, and even used again. All that remains then is the highest
 * serial and the newest time of the forgotten channels. Removed serials within both count as shared, so that no deleted
 * message returns. The heap holds an entry for each such channel.
 */
final class SharedSerials {

    /**
     * @param recorded the last serial that the later history is known to share
     * @param assumed the same, or more if it may have forgotten the channel
     * @param possible the last serial that a copy of another history may share; 0 if the later history is none
     * @param laterSerial the channel's last serial in the first file of that history; 0 if the file lacks it
     */
    record Share(long recorded, long assumed, long possible, long laterSerial) {}

    /** The serials up to {@code certain} are the same in two histories, and those after {@code possible} are not. */
    record Prefix(long certain, long possible) {
        static final Prefix NONE = new Prefix(0, 0);
    }

    /** What the earlier history shares with a later channel's sources, beyond what a recovery recorded. */
    @FunctionalInterface
    interface Unrecorded {
        Unrecorded NONE = (_, _) -> Prefix.NONE;

        Prefix of(ChannelState old, ChannelState later);
    }

    private final List<ShardFile> earlier;
    private final Unrecorded unrecorded;
    private final long epoch;
    private final ShardFile full;
    private final Predicate<String> channels;
    private final Supplier<ShardSummary> summary;
    private final Supplier<ShardSummary> earlierSummary;

    /** For the channels with assumed serials, the last one that is not newer than everything forgotten. */
    private final Supplier<Map<String, Long>> oldEnough = Suppliers.memoize(this::readOldEnough);

    /**
     * @param earlier the files of the earlier history, oldest first
     * @param epoch the one that it had when the later history began
     * @param full the first file of the later history
     * @param channels those that this file can have
     */
    SharedSerials(
            List<ShardFile> earlier, long epoch, ShardFile full, Predicate<String> channels, Unrecorded unrecorded) {
        this.unrecorded = unrecorded;
        this.earlier = earlier;
        this.epoch = epoch;
        this.full = full;
        this.channels = channels;
        this.summary = Suppliers.memoize(() -> full.forEachChannel(channel -> {}));
        this.earlierSummary = Suppliers.memoize(() -> last().forEachChannel(channel -> {}));
    }

    /** Passes on the channels of the earlier history in the order of their names. */
    void forEach(BiConsumer<ChannelState, Share> target) {
        join(oldEnough.get(), target);
    }

    /**
     * Whether the later history lacks that the earlier one forgot a channel. It can then assign the same serials again,
     * and its records do not describe the earlier messages.
     */
    boolean hasLostFloor() {
        return summary.get().getSerialFloor() < earlierSummary.get().getSerialFloor()
                || summary.get().getFloorTimeMs() < earlierSummary.get().getFloorTimeMs()
                || !belowEarlierFloor().isEmpty();
    }

    /** Counts the messages that the later history still has of the channels that the earlier one had forgotten. */
    void countRevived(Shortfall target) {
        Set<String> forgotten = belowEarlierFloor();
        ShardFile.forEachRun(forgotten.isEmpty() ? List.of() : List.of(full), run -> {
            if (run.getTimeMs() <= earlierSummary.get().getFloorTimeMs() && forgotten.contains(run.getChannel())) {
                target.add(run.getChannel(), run.getBodiesCount());
            }
        });
    }

    /** The last serial that a channel shares with an epoch. */
    static long serialIn(ChannelState channel, long epoch) {
        return channel.getEpochsList().stream()
                .filter(each -> each.getEpoch() == epoch)
                .mapToLong(Position::getSerial)
                .findFirst()
                .orElse(0);
    }

    /** The later channels that the earlier history lacks, and that start lower than a new one of its own would. */
    private Set<String> belowEarlierFloor() {
        long floor = earlierSummary.get().getSerialFloor();
        Set<String> found = new HashSet<>();
        if (floor == 0) {
            return found;
        }
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(last()))) {
            full.forEachChannel(later -> {
                if (later.getLastSerial() > 0
                        && later.getFirstSerial() <= floor
                        && cursor.find(later.getChannelBytes()).isEmpty()) {
                    found.add(later.getChannel());
                }
            });
        }
        return found;
    }

    private Map<String, Long> readOldEnough() {
        Map<String, Long> serials = new HashMap<>();
        if (summary.get().getSerialFloor() > 0) {
            join(Map.of(), (old, share) -> {
                if (share.assumed > share.recorded) {
                    serials.put(old.getChannel(), share.assumed);
                }
            });
        }
        if (!serials.isEmpty()) {
            long floorMillis = summary.get().getFloorTimeMs();
            List<ShardFile> newer = ShardHistory.chain(earlier, earlier.size() - 1).stream()
                    .filter(file -> file.record().getTimeMs() > floorMillis)
                    .toList();
            ShardFile.forEachRun(newer, run -> {
                if (run.getTimeMs() > floorMillis) {
                    serials.computeIfPresent(
                            run.getChannel(), (name, last) -> Math.min(last, run.getFirstSerial() - 1));
                }
            });
        }
        return serials;
    }

    private void join(Map<String, Long> limits, BiConsumer<ChannelState, Share> target) {
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(full))) {
            last().forEachChannel(old -> {
                // Only a channel's first record has its serials.
                if (old.getLastSerial() > 0 && channels.test(old.getChannel())) {
                    long limit = Math.min(forgettable(old), limits.getOrDefault(old.getChannel(), Long.MAX_VALUE));
                    target.accept(old, share(old, cursor.find(old.getChannelBytes()), limit));
                }
            });
        }
    }

    /** The later history descends from the earlier one's epoch, or both descend from a third. */
    private Share share(ChannelState old, List<ChannelState> records, long limit) {
        if (records.isEmpty()) {
            return new Share(0, limit, 0, 0);
        }
        ChannelState later = records.get(0);
        Prefix copied = unrecorded.of(old, later);
        long recorded = old.getEpochsList().stream()
                .mapToLong(common -> Math.min(common.getSerial(), serialIn(later, common.getEpoch())))
                .reduce(Math.max(serialIn(later, epoch), copied.certain()), Math::max);
        // A channel that was used again records the floor at the recovery. That is higher only if nothing was lost.
        long assumed = limit > recorded && recorded <= earlierSummary.get().getSerialFloor()
                ? Math.max(recorded, Math.min(limit, later.getFirstSerial() - 1))
                : recorded;
        return new Share(recorded, assumed, copied.possible(), later.getLastSerial());
    }

    /** The last serial that the later history can have had and forgotten. */
    private long forgettable(ChannelState old) {
        List<Long> ancestors = summary.get().getEpochsList();
        // A survivor that knew no committed entry records no ancestor, whatever it has kept.
        long inherited = ancestors.contains(epoch) || full.namespaceEpoch() == last().namespaceEpoch()
                ? old.getLastSerial()
                : ancestors.stream().mapToLong(each -> serialIn(old, each)).reduce(0, Math::max);
        return Math.min(inherited, summary.get().getSerialFloor());
    }

    private ShardFile last() {
        return earlier.getLast();
    }
}
