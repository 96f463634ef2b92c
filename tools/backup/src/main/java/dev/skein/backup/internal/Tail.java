package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * The serials of a channel beyond the prefix that a later history has recorded as shared. It may have kept some of
 * them, which shows in the times of the messages. The heap holds one for each channel that has such serials.
 */
final class Tail {

    private long shared;
    private long possible;

    private Tail(long shared, long possible) {
        this.shared = shared;
        this.possible = possible;
    }

    /** By channel, for another namespace. It may be a copy of a history that shares an unknown part with this one. */
    static Map<String, Tail> ofCopy(SharedSerials shares) {
        Map<String, Tail> found = new HashMap<>();
        shares.forEach((old, share) -> {
            if (share.possible() > share.assumed()) {
                found.put(old.getChannel(), new Tail(share.assumed(), share.possible()));
            }
        });
        return found;
    }

    /**
     * By channel, for a recovery. It has kept a message of its full copy that is not newer than the old epoch's files,
     * and so all before that.
     */
    static Map<String, Tail> ofRecovery(SharedSerials shares, List<ShardFile> earlier, ShardFile full) {
        Map<String, Tail> found = new HashMap<>();
        shares.forEach((old, share) -> {
            if (old.getLastSerial() > share.assumed() && share.laterSerial() > 0) {
                found.put(old.getChannel(), new Tail(share.assumed(), share.laterSerial()));
            }
        });
        if (!found.isEmpty()) {
            long newestKept = divide(List.of(full), commonUntilMillis(earlier.getLast(), full), found);
            // An entry can be stamped a moment before the one that precedes it.
            full.keptOfEpoch(earlier.getLast().epoch())
                    .ifPresent(kept -> divideEarlier(earlier, Math.max(kept, newestKept), found));
        }
        return found;
    }

    /** No later message is in both epochs. An old majority may have continued its own beyond the recovery. */
    static long commonUntilMillis(ShardFile before, ShardFile full) {
        return Math.min(
                before.record().getTimeMs(), full.endOfEpoch(before.epoch()).orElse(Long.MAX_VALUE) - 1);
    }

    /** The serials up to this one are the same in both histories. */
    long shared() {
        return shared;
    }

    /** The serials after this one are not. */
    long possible() {
        return possible;
    }

    /** Decides on the serials that the later epoch has removed, by the time of the last entry that it kept. */
    private static void divideEarlier(List<ShardFile> earlier, long keptMillis, Map<String, Tail> tails) {
        ShardFile before = earlier.getLast();
        if (before.record().getTimeMs() > keptMillis) {
            divide(ShardHistory.chain(earlier, earlier.size() - 1), keptMillis, tails);
        } else {
            before.forEachChannel(old ->
                    Optional.ofNullable(tails.get(old.getChannel())).ifPresent(tail -> tail.keep(old.getLastSerial())));
        }
    }

    /** Counts the messages up to a time as shared, and the later ones as not. Returns the last shared one's time. */
    private static long divide(List<ShardFile> files, long untilMillis, Map<String, Tail> tails) {
        LongAccumulator newest = new LongAccumulator(Math::max, 0);
        ShardFile.forEachRun(files, run -> {
            Optional<Tail> tail = Optional.ofNullable(tails.get(run.getChannel()));
            if (run.getTimeMs() <= untilMillis) {
                newest.accumulate(run.getTimeMs());
                tail.ifPresent(each -> each.keep(run.getFirstSerial() + run.getBodiesCount() - 1));
            } else {
                tail.ifPresent(each -> each.lose(run));
            }
        });
        return newest.get();
    }

    private void keep(long serial) {
        shared = Math.max(shared, Math.min(serial, possible));
    }

    private void lose(MessageRun run) {
        possible = Math.min(possible, run.getFirstSerial() - 1);
        shared = Math.min(shared, possible);
    }
}
