package dev.skein.backup.internal;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.internal.RestorePlan.Shard;
import dev.skein.backup.internal.format.ShardFile;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Chooses the files that restore one shard at a time. Each forced recovery begins a new history with a full copy. */
final class ShardHistory {

    private final List<NamespaceVersion> versions;
    private final long until;
    private final boolean undoRemovals;
    private final Consumer<String> note;

    /** One for each of the versions. */
    private final List<ShardFile> all = new ArrayList<>();

    /** @param versions the namespace in each increment, oldest first */
    ShardHistory(List<NamespaceVersion> versions, int shard, RestoreOptions options, Consumer<String> note) {
        this.versions = versions;
        this.until = RestorePlan.untilMillis(options);
        this.undoRemovals = options.undoRemovals();
        this.note = note;
        all.addAll(ShardFile.linked(
                versions.stream().map(each -> each.files().get(shard)).toList()));
        join();
    }

    /** One for each of the versions. */
    List<ShardFile> files() {
        return all;
    }

    Shard choose() {
        return undoRemovals ? asOf() : latest();
    }

    /**
     * A full copy after the restored time continues the files before it unless its recovery is seen to have lost part of
     * them. Only those have the messages that were removed in between.
     */
    private void join() {
        for (int i = 1; i < all.size(); i++) {
            ShardFile file = all.get(i);
            if (file.isFull() && file.record().getTimeMs() > until) {
                all.set(i, asIncrement(all.subList(0, i), file));
            }
        }
    }

    private ShardFile asIncrement(List<ShardFile> before, ShardFile full) {
        try {
            EpochChange change = new EpochChange(before, List.of(full));
            Optional<ShardFile> increment = change.asIncrement();
            if (increment.isPresent()) {
                noteAssumption(change);
                noteForgotten(undoRemovals ? List.of() : List.of(change));
            }
            return increment.orElse(full);
        } catch (BackupException damaged) {
            // The damage is reported when the history is chosen, which may not need that file.
            return full;
        }
    }

    private void noteAssumption(EpochChange change) {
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
    void noteForgotten(List<EpochChange> changes) {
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
    void noteMaybeRemoved(List<EpochChange> changes, String where) {
        Shortfall unknown = new Shortfall();
        changes.forEach(change -> change.countMaybeRemoved(unknown));
        unknown.note("restores messages whose serials were removed " + where + "; the backup cannot show whether those"
                        + " were the same messages")
                .forEach(note);
    }

    /** For a history whose full copy is after the restored time, and whose recovery is not. */
    private Optional<KeptMessages> kept(int full) {
        try {
            EpochChange change = changeTo(full);
            KeptMessages kept = KeptMessages.of(chain(all, full - 1), change);
            noteAssumption(change);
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
    private Shard latest() {
        int last = all.size() - 1;
        Deque<List<ShardFile>> later = new ArrayDeque<>();
        for (int i = last; i > 0; i--) {
            if (!all.get(i).isFull()) {
                continue;
            }
            EpochChange change = changeTo(i);
            if (EpochChange.isRewound(all.get(i - 1), all.get(i))
                    ? beginOfRewound(i) <= until
                    : change.hasContinuedAt(until)) {
                noteLosses(change, false);
            } else {
                later.addFirst(chain(all, last));
                last = i - 1;
            }
        }
        List<ShardFile> files = chain(all, last);
        int settled = lastSettled(files);
        ShardFile end = all.get(last);
        List<EpochChange> recoveries =
                later.stream().map(history -> new EpochChange(files, history)).toList();
        if (!recoveries.isEmpty()) {
            note.accept(beforeRecovery(end) + "; later deletions apply only to messages that the recovery kept");
            noteMaybeRemoved(List.of(recoveries.getLast()), "after the recovery");
        }
        int full = last + 1 - files.size();
        return new Shard(
                files,
                settled < 0 ? Optional.empty() : Optional.of(files.get(settled)),
                Optional.of(all.get(last)),
                recoveries,
                versions.get(last).timeMillis(),
                settled < 0 && full > 0 && all.get(full - 1).record().getTimeMs() <= until
                        ? kept(full)
                        : Optional.empty());
    }

    private EpochChange changeTo(int full) {
        return new EpochChange(all.subList(0, full), List.of(all.get(full)));
    }

    /**
     * For a recovery before the restored time.
     *
     * @param restoresForgotten whether the removals before its full copy are undone
     */
    private void noteLosses(EpochChange change, boolean restoresForgotten) {
        try {
            long lost = change.lostSerials();
            if (lost > 0) {
                note.accept((change.hasLostSerials() ? "" : "may have ") + "lost up to " + lost
                        + " backed-up messages in a forced recovery; " + howToGetLost(change));
            }
            noteForgotten(restoresForgotten ? List.of() : List.of(change));
            change.revived()
                    .note("got removed messages back in a forced recovery; delete them again, unless that has been"
                            + " done")
                    .forEach(note);
        } catch (BackupException damaged) {
            note.accept("may have lost messages in a forced recovery: " + damaged.getMessage());
        }
    }

    private String howToGetLost(EpochChange change) {
        Instant time = timeOf(change.before());
        NamespaceVersion holder = versions.get(all.indexOf(change.before()));
        if (holder.record().getCopiedIn() != 0 && time.toEpochMilli() < holder.timeMillis()) {
            return "they cannot be restored, because the backup was pruned beyond that recovery";
        }
        return "to get them, restore until " + time
                + (change.continuedBeyondRecovery()
                        ? "; those that the lost nodes accepted after the recovery cannot be restored"
                        : "");
    }

    private String beforeRecovery(ShardFile last) {
        return "is restored from its backup before a forced recovery, which ends at " + timeOf(last);
    }

    /** A time that restores all of a file, and of the other shards in its increment, but precedes the next recovery. */
    private Instant timeOf(ShardFile file) {
        int position = all.indexOf(file);
        long recoveryMillis = all.getLast().endOfEpoch(file.epoch()).orElse(Long.MAX_VALUE);
        return Instant.ofEpochMilli(Math.min(versions.get(position).endMillis(), recoveryMillis - 1));
    }

    /** The history as the last file before the time knew it, and the messages of the file that continues that one. */
    private Shard asOf() {
        int settled = lastSettled(beforeRewind());
        for (int i = settled; i > 0; i--) {
            if (all.get(i).isFull()) {
                noteLosses(changeTo(i), false);
            }
        }
        int next = settled + 1;
        boolean continued = next < all.size() && !all.get(next).isFull();
        Optional<ShardFile> file = settled < 0 ? Optional.empty() : Optional.of(all.get(settled));
        if (file.isPresent() && !continued && next < all.size()) {
            EpochChange change = changeTo(next);
            if (change.hasContinuedAt(until)) {
                noteLosses(change, true);
                note.accept("has no increment between a forced recovery and the restored time, so changes to rooms"
                        + " before the next one are not undone; to get the history before the recovery, restore until "
                        + timeOf(file.get()));
                return new Shard(chain(all, next), Optional.empty(), Optional.empty(), List.of(), 0, kept(next));
            }
            note.accept(beforeRecovery(file.get()));
        }
        return new Shard(
                chain(all, settled < 0 || continued ? next : settled),
                file,
                file,
                List.of(),
                settled < 0 ? 0 : versions.get(settled).timeMillis(),
                Optional.empty());
    }

    /** Omits a copy whose log time was set back, and its successors, if its history begins after the restored time. */
    private List<ShardFile> beforeRewind() {
        for (int i = 1; i < all.size(); i++) {
            if (EpochChange.isRewound(all.get(i - 1), all.get(i)) && beginOfRewound(i) > until) {
                return all.subList(0, i);
            }
        }
        return all;
    }

    /** The time of its recovery, or of its increment if that was not recorded. */
    private long beginOfRewound(int full) {
        return all.get(full)
                .endOfEpoch(all.get(full - 1).epoch())
                .orElse(versions.get(full).timeMillis());
    }

    private int lastSettled(List<ShardFile> files) {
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
