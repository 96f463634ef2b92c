package dev.skein.replication.shard.change;

import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ChangeKinds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps the derived rows equal to what the labels of the readable messages say. Owned by the apply thread. */
public record ChangeIndex(PendingWrites writes, Progress progress) {
    /** Adds the readable messages of a row of {@link Keys#ENTRIES}. A rebuild passes all rows in log order. */
    public void addEntry(byte[] row) {
        for (EntryRuns.Name name : EntryRuns.read(row).runs()) {
            Run run = name.run();
            if (run == null || run.details().labels().isEmpty()) {
                continue;
            }
            ChannelHead head = ChannelHead.readWithoutRuns(name.channel(), writes.get(Keys.head(name.channel())));
            if (head.retains(run.firstSerial())) {
                long next = run.firstSerial();
                for (HistoryGap gap : Gaps.overlapping(writes, head, next, run.lastSerial(), Integer.MAX_VALUE)) {
                    add(head, run, next, gap.getFirstSerial() - 1);
                    next = gap.getLastSerial() + 1;
                }
                add(head, run, next, run.lastSerial());
            }
        }
    }

    /** Adds a part of a run, if it has labels. */
    public void add(ChannelHead head, Run run, long first, long last) {
        Located.of(run, first, last).forEach(message -> add(head, message, run.expiresMillis(message.serial()), false));
    }

    /**
     * Adds a channel's next readable message.
     *
     * @param toggles whether it is known to reverse its user's last change of the reaction, which saves a seek
     */
    void add(ChannelHead head, Located message, long expiresMillis, boolean toggles) {
        ChangeRows rows = new ChangeRows(writes, head);
        Label label = message.label();
        if (!label.isChange()) {
            Original original = new Original(message, expiresMillis);
            save(rows, original);
            if (label.thread() != 0) {
                saveParent(rows, new Replies(writes, rows).add(original));
            } else if (progress.hasLevel(FeatureLevel.CROWDS)) {
                new MessageLists(head).add(writes, original);
            }
            if (label.isImported()) {
                GoneQueue.addImported(
                        writes, GoneQueue.of(head, message.serial(), message.shownMillis()), progress.index);
            }
            if (expiresMillis != Long.MAX_VALUE && hidesExpired()) {
                GoneQueue.add(writes, GoneQueue.of(head, message.serial(), Math.max(progress.logTime, expiresMillis)));
            }
            return;
        }
        if (isFolded(label)) {
            fold(rows, message, toggles);
        }
        if (compacts() && Compaction.becomesObsolete(label)) {
            GoneQueue.addObsolete(writes, GoneQueue.of(head, message.serial(), progress.logTime));
        }
        byte[] row = message.write(new RowWriter()).done();
        rows.keys(message).forEach(key -> writes.put(key, row));
        if (isListedAsObsolete(label)) {
            writes.put(rows.obsoleteKey(message.serial()), row);
        }
    }

    private boolean isListedAsObsolete(Label label) {
        return Compaction.becomesObsolete(label) && progress.hasLevel(FeatureLevel.SAFE_DEFAULTS);
    }

    /** Whether expired messages are put into gaps, so that pages and unread counts need not step over them. */
    boolean hidesExpired() {
        return progress.hasLevel(FeatureLevel.CROWDS);
    }

    boolean compacts() {
        return progress.policy.getCompactAfterMs() != 0 && progress.hasLevel(FeatureLevel.CROWDS);
    }

    private void fold(ChangeRows rows, Located change, boolean toggles) {
        Label label = change.label();
        Original target = rows.original(label.target());
        if (target == null) {
            GoneQueue.add(writes, GoneQueue.of(rows.head(), label.target(), progress.logTime));
            return;
        }
        if (target.lastChange == 0 && target.expiresMillis() != Long.MAX_VALUE) {
            GoneQueue.add(
                    writes,
                    GoneQueue.of(rows.head(), label.target(), Math.max(progress.logTime, target.expiresMillis())));
        }
        if (ChangeKinds.isRevision(label.kind())) {
            target.revise(change);
        } else {
            boolean after = label.kind() == ChangeKind.CHANGE_KIND_REACT;
            target.react(label.reaction(), toggles ? !after : rows.reaction(label) != null, after);
        }
        target.lastChange = change.serial();
        save(rows, target);
    }

    /**
     * Removes messages, given in serial order, and undoes what they did to earlier ones.
     *
     * @param isPurge whether all earlier messages go too
     * @return those that may leave changes behind, which it has queued
     */
    List<GoneMessage> remove(ChannelHead head, List<Located> messages, boolean isPurge) {
        ChangeRows rows = new ChangeRows(writes, head);
        List<GoneMessage> gone = new ArrayList<>();
        Set<Long> revised = new HashSet<>();
        for (Located message : messages) {
            Label label = message.label();
            Original target = isFolded(label) && !isPurge ? rows.original(label.target()) : null;
            if (!label.isChange()) {
                removeOriginal(rows, message).ifPresent(gone::add);
            } else if (target != null && ChangeKinds.isReaction(label.kind())) {
                boolean before = rows.reaction(label) != null;
                drop(rows, message);
                target.react(label.reaction(), before, rows.reaction(label) != null);
                save(rows, target);
            } else {
                drop(rows, message);
                if (target != null && !revised.contains(label.target()) && !unrevise(rows, target, message)) {
                    revised.add(label.target());
                }
            }
        }
        revised.forEach(serial -> refold(rows, Objects.requireNonNull(rows.original(serial))));
        unlist(head, messages, isPurge);
        return gone;
    }

    private void unlist(ChannelHead head, List<Located> messages, boolean isPurge) {
        NavigableSet<Long> serials = new TreeSet<>();
        messages.stream()
                .filter(each -> !each.label().isChange() && each.label().thread() == 0)
                .forEach(each -> serials.add(each.serial()));
        if (serials.isEmpty() || !progress.hasLevel(FeatureLevel.CROWDS)) {
            return;
        }
        if (isPurge) {
            new MessageLists(head).purge(writes, serials);
        } else {
            new MessageLists(head).remove(writes, serials);
        }
    }

    /** Drops and returns a readable message's edits and appends, if they are at their limit or too large. */
    List<Located> dropFullRevisions(ChangeRows rows, long serial, boolean tooLarge) {
        Original target = rows.original(serial);
        if (target == null || (target.revisions < Limits.REVISIONS_MAX && !tooLarge)) {
            return List.of();
        }
        List<Located> revisions = rows.revisions(serial, 0);
        revisions.forEach(revision -> drop(rows, revision));
        target.clearRevisions();
        save(rows, target);
        return revisions;
    }

    /** Removes the rows of a change, and leaves its target as it is. */
    void drop(ChangeRows rows, Located change) {
        rows.keys(change).forEach(writes::remove);
        if (isListedAsObsolete(change.label())) {
            writes.remove(rows.obsoleteKey(change.serial()));
        }
    }

    private Optional<GoneMessage> removeOriginal(ChangeRows rows, Located message) {
        long serial = message.serial();
        byte[] key = rows.originalKey(message.label().thread(), serial);
        byte[] row = writes.get(key);
        if (row == null) {
            return Optional.empty();
        }
        writes.remove(key);
        Original original = Original.read(row);
        new Mentions(rows.head()).remove(writes, original);
        if (message.label().thread() != 0) {
            saveParent(rows, new Replies(writes, rows).remove(message));
        }
        if (message.label().isImported()) {
            GoneQueue.removeImported(writes, GoneQueue.of(rows.head(), serial, message.shownMillis()));
        }
        if ((original.lastChange != 0 || hidesExpired()) && original.expiresMillis() != Long.MAX_VALUE) {
            GoneQueue.remove(writes, GoneQueue.of(rows.head(), serial, original.expiresMillis()));
        }
        if (original.lastChange < rows.head().firstReadable()) {
            return Optional.empty();
        }
        GoneMessage gone = GoneQueue.of(rows.head(), serial, progress.logTime);
        GoneQueue.add(writes, gone);
        return Optional.of(gone);
    }

    /** Takes a dropped edit or append out of its message. False for the last edit, which needs all of them again. */
    private boolean unrevise(ChangeRows rows, Original target, Located dropped) {
        long content = target.content().serial();
        if (dropped.serial() == content) {
            return false;
        }
        target.revisions--;
        target.appendedBytes -= dropped.serial() > content ? dropped.label().payloadBytes() : 0;
        if (dropped.serial() == target.version) {
            target.version = rows.version(target.message().serial());
        }
        save(rows, target);
        return true;
    }

    private void refold(ChangeRows rows, Original original) {
        original.clearRevisions();
        rows.revisions(original.message().serial(), 0).forEach(original::revise);
        save(rows, original);
    }

    private void save(ChangeRows rows, Original original) {
        Located message = original.message();
        writes.put(rows.originalKey(message.label().thread(), message.serial()), original.row());
        if (progress.hasParticipants()) {
            new Mentions(rows.head()).update(writes, original);
        }
    }

    private void saveParent(ChangeRows rows, @Nullable Original parent) {
        if (parent != null) {
            save(rows, parent);
        }
    }

    static boolean isFolded(Label label) {
        return ChangeKinds.isRevision(label.kind()) || ChangeKinds.isReaction(label.kind());
    }
}
