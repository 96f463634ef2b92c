package dev.skein.client.internal.backup;

import dev.skein.client.backup.BackupException;
import dev.skein.client.internal.backup.RestorePlan.Shard;
import dev.skein.client.internal.backup.format.ShardFile;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Chooses the files that restore one shard at a time. Each forced recovery begins a new history with a full copy. */
final class ShardHistory {

    private ShardHistory() {}

    /**
     * Links a shard's files, oldest first. A full copy after the restored time continues the files before it unless its
     * recovery is seen to have lost part of them. Only those have the messages that were removed in between.
     */
    static List<ShardFile> joined(List<ShardFile> files, long until, boolean undoRemovals, Consumer<String> note) {
        List<ShardFile> all = new ArrayList<>(ShardFile.linked(files));
        for (int i = 1; i < all.size(); i++) {
            ShardFile file = all.get(i);
            if (file.isFull() && file.record().getTimeMs() > until) {
                all.set(i, asIncrement(all.subList(0, i), file, undoRemovals, note));
            }
        }
        return all;
    }

    private static ShardFile asIncrement(
            List<ShardFile> before, ShardFile full, boolean undoRemovals, Consumer<String> note) {
        try {
            EpochChange change = new EpochChange(before, List.of(full));
            Optional<ShardFile> increment = change.asIncrement();
            if (increment.isPresent()) {
                noteAssumption(change, undoRemovals, note);
                noteForgotten(undoRemovals ? List.of() : List.of(change), note);
            }
            return increment.orElse(full);
        } catch (BackupException damaged) {
            // The damage is reported when the history is chosen, which may not need that file.
            return full;
        }
    }

    private static void noteAssumption(EpochChange change, boolean undoRemovals, Consumer<String> note) {
        Shortfall assumed = new Shortfall();
        change.countMaybeRemoved(assumed);
        if (undoRemovals) {
            change.countForgotten(assumed);
        }
        assumed.note("assumes that a forced recovery kept the messages whose serials were removed after it; the"
                        + " backup cannot show whether other messages had got those serials")
                .forEach(note);
    }

    /**
     * The backup cannot tell a channel that a later history has forgotten from one that it never had.
     *
     * @param changes all lead from the same file
     */
    static void noteForgotten(List<EpochChange> changes, Consumer<String> note) {
        if (!changes.isEmpty()) {
            Shortfall forgotten = new Shortfall();
            changes.forEach(change -> change.countForgotten(forgotten));
            forgotten
                    .note("leaves out channels that a later history may have forgotten; to get them, undo removals"
                            + " and restore until " + timeOf(changes.get(0).before()))
                    .forEach(note);
        }
    }

    /** @param where the later history that has removed the serials */
    static void noteMaybeRemoved(List<EpochChange> changes, String where, Consumer<String> note) {
        Shortfall unknown = new Shortfall();
        changes.forEach(change -> change.countMaybeRemoved(unknown));
        unknown.note("restores messages whose serials were removed " + where + "; the backup cannot show whether those"
                        + " were the same messages")
                .forEach(note);
    }

    /** For a history whose full copy is after the restored time, and whose recovery is not. */
    private static Optional<KeptMessages> kept(
            List<ShardFile> all, int full, boolean undoRemovals, Consumer<String> note) {
        try {
            EpochChange change = changeTo(all, full);
            KeptMessages kept = KeptMessages.of(chain(all, full - 1), change);
            noteAssumption(change, undoRemovals, note);
            return Optional.of(kept);
        } catch (BackupException failed) {
            if (failed.problem() != BackupException.Problem.DAMAGED) {
                throw failed;
            }
            note.accept(
                    "lacks what was removed between a forced recovery and the next increment: " + failed.getMessage());
            return Optional.empty();
        }
    }

    /** The history that the shard had at the time, with every removal that the backup knows. */
    static Shard latest(List<ShardFile> all, List<Long> times, long until, Consumer<String> note) {
        int last = all.size() - 1;
        Deque<List<ShardFile>> later = new ArrayDeque<>();
        for (int i = last; i > 0; i--) {
            if (!all.get(i).isFull()) {
                continue;
            }
            EpochChange change = changeTo(all, i);
            if (EpochChange.isRewound(all.get(i - 1), all.get(i))
                    ? beginOfRewound(all, times, i) <= until
                    : change.hasContinuedAt(until)) {
                noteLosses(change, false, note);
            } else {
                later.addFirst(chain(all, last));
                last = i - 1;
            }
        }
        List<ShardFile> files = chain(all, last);
        int settled = lastSettled(files, until);
        ShardFile end = all.get(last);
        List<EpochChange> recoveries =
                later.stream().map(history -> new EpochChange(files, history)).toList();
        if (!recoveries.isEmpty()) {
            note.accept(beforeRecovery(end) + "; later deletions apply only to messages that the recovery kept");
            noteMaybeRemoved(List.of(recoveries.getLast()), "after the recovery", note);
        }
        int full = last + 1 - files.size();
        return new Shard(
                files,
                settled < 0 ? Optional.empty() : Optional.of(files.get(settled)),
                Optional.of(all.get(last)),
                recoveries,
                times.get(last),
                settled < 0 && full > 0 && all.get(full - 1).record().getTimeMs() <= until
                        ? kept(all, full, false, note)
                        : Optional.empty());
    }

    private static EpochChange changeTo(List<ShardFile> all, int full) {
        return new EpochChange(all.subList(0, full), List.of(all.get(full)));
    }

    /**
     * For a recovery before the restored time.
     *
     * @param restoresForgotten whether the removals before its full copy are undone
     */
    private static void noteLosses(EpochChange change, boolean restoresForgotten, Consumer<String> note) {
        try {
            long lost = change.lostSerials();
            if (lost > 0) {
                note.accept((change.hasLostSerials() ? "" : "may have ") + "lost up to " + lost
                        + " backed-up messages in a forced recovery; to get them, restore until "
                        + timeOf(change.before()));
            }
            noteForgotten(restoresForgotten ? List.of() : List.of(change), note);
            change.revived()
                    .note("got removed messages back in a forced recovery; delete them again, unless that has been"
                            + " done")
                    .forEach(note);
        } catch (BackupException damaged) {
            note.accept("may have lost messages in a forced recovery: " + damaged.getMessage());
        }
    }

    private static String beforeRecovery(ShardFile last) {
        return "is restored from its backup before a forced recovery, which ends at " + timeOf(last);
    }

    private static Instant timeOf(ShardFile file) {
        return Instant.ofEpochMilli(file.record().getTimeMs());
    }

    /** The history as the last file before the time knew it, and the messages of the file that continues that one. */
    static Shard asOf(List<ShardFile> all, List<Long> times, long until, Consumer<String> note) {
        int settled = lastSettled(beforeRewind(all, times, until), until);
        for (int i = settled; i > 0; i--) {
            if (all.get(i).isFull()) {
                noteLosses(changeTo(all, i), false, note);
            }
        }
        boolean continued = settled + 1 < all.size() && !all.get(settled + 1).isFull();
        Optional<ShardFile> file = settled < 0 ? Optional.empty() : Optional.of(all.get(settled));
        if (file.isPresent() && !continued && settled + 1 < all.size()) {
            EpochChange change = changeTo(all, settled + 1);
            if (change.hasContinuedAt(until)) {
                noteLosses(change, true, note);
                note.accept("has no increment between a forced recovery and the restored time, so changes to rooms"
                        + " before the next one are not undone; to get the history before the recovery, restore until "
                        + timeOf(file.get()));
                return asOf(all.subList(settled + 1, all.size()), times.subList(settled + 1, all.size()), until, note)
                        .withKept(kept(all, settled + 1, true, note));
            }
            note.accept(beforeRecovery(file.get()));
        }
        return new Shard(
                chain(all, settled < 0 || continued ? settled + 1 : settled),
                file,
                file,
                List.of(),
                settled < 0 ? 0 : times.get(settled),
                Optional.empty());
    }

    /** Omits a copy whose log time was set back, and its successors, if its history begins after the restored time. */
    private static List<ShardFile> beforeRewind(List<ShardFile> all, List<Long> times, long until) {
        for (int i = 1; i < all.size(); i++) {
            if (EpochChange.isRewound(all.get(i - 1), all.get(i)) && beginOfRewound(all, times, i) > until) {
                return all.subList(0, i);
            }
        }
        return all;
    }

    /** The time of its recovery, or of its increment if that was not recorded. */
    private static long beginOfRewound(List<ShardFile> all, List<Long> times, int full) {
        return all.get(full).endOfEpoch(all.get(full - 1).epoch()).orElse(times.get(full));
    }

    private static int lastSettled(List<ShardFile> files, long until) {
        int settled = files.size() - 1;
        while (settled >= 0 && files.get(settled).record().getTimeMs() > until) {
            settled--;
        }
        return settled;
    }

    /** From the nearest full copy up to a file. */
    static List<ShardFile> chain(List<ShardFile> all, int last) {
        int first = last;
        for (; !all.get(first).isFull(); first--) {
            if (first == 0 || !all.get(first).continues(all.get(first - 1))) {
                throw all.get(first).damaged("it continues a file that the backup lacks");
            }
        }
        return List.copyOf(all.subList(first, last + 1));
    }
}
