package dev.skein.replication.shard.change;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.Deletions;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.LimitRules;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.dedup.Publication;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What apply does in a namespace with changes: it checks changes, labels new messages, and removes the changes of
 * messages that are gone. Those of a deleted message go in the same entry, as far as a budget allows. The leader's
 * cleanup names the others from the {@link GoneQueue}. Owned by the apply thread.
 */
public final class ChangeApplier implements RemovalListener {
    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final Deletions deletions;
    private final ChangeIndex index;
    private final Compaction compaction;

    // Of the present entry.
    private final List<Deleted> deleted = new ArrayList<>();
    private final List<GoneMessage> gone = new ArrayList<>();

    private boolean undone;

    private record Deleted(String channel, List<Located> messages, RemovalCause cause) {}

    public ChangeApplier(ChangeIndex index, ChannelTable channels, Deletions deletions) {
        this.writes = index.writes();
        this.progress = index.progress();
        this.channels = channels;
        this.deletions = deletions;
        this.index = index;
        this.compaction = new Compaction(index);
    }

    /** A refusal, or the receipt of an earlier change with the same effect. Null if the change is to be stored. */
    public @Nullable Publication check(ChannelKey channel, SectionView section) {
        MessageBody message = MessageFields.decode(section.message(0));
        if (message.getTimeMs() > progress.logTime) {
            return new Publication.Postponed(
                    Refusals.malformed("time", Instant.ofEpochMilli(message.getTimeMs()), "a time in the past"));
        }
        ChangeRows rows = new ChangeRows(writes, channels.head(channel.toString()));
        return new ChangeRules(rows, progress, message.getChange(), Label.of(channel, section, message, progress))
                .verdict();
    }

    /**
     * The refusal of a reply or of imported messages, or null. The node has checked that such a section has one channel.
     *
     * @param fresh the ordinals of the messages that are no duplicates
     */
    public @Nullable Publication checkThreading(ChannelKey channel, SectionView section, IntStream fresh) {
        WireReader reader = section.reader();
        long thread = MessageFields.number(MessageBody.THREAD_FIELD_NUMBER, section, 0, reader);
        boolean isImported = MessageFields.number(MessageBody.TIME_MS_FIELD_NUMBER, section, 0, reader) > 0;
        if (thread <= 0 && !isImported) {
            return null;
        }
        List<MessageBody> messages =
                fresh.mapToObj(i -> MessageFields.decode(section.message(i))).toList();
        ThreadRules rules =
                new ThreadRules(new ChangeRows(writes, channels.head(channel.toString())), progress.logTime);
        if (isImported) {
            Error early = rules.imported(messages);
            return early == null ? null : new Publication.Postponed(early);
        }
        Error orphan = messages.isEmpty() ? null : rules.reply(thread);
        return orphan == null ? null : new Publication.Denied(orphan);
    }

    /** Whether a change is the deletion of a message that is still there. */
    public boolean wouldDelete(ChannelKey channel, SectionView section) {
        Change change = MessageFields.decode(section.message(0)).getChange();
        if (change.getKind() != ChangeKind.CHANGE_KIND_DELETE || change.getTarget() < 1) {
            return false;
        }
        Original target = new ChangeRows(writes, channels.head(channel.toString())).original(change.getTarget());
        return target != null && target.expiresMillis() > progress.logTime;
    }

    /** Whether a read marker names an earlier message than its user's present one. */
    public boolean movesMarkerBack(ChannelKey channel, ByteString body) {
        Label label = Label.of(channel, MessageFields.decode(body));
        return label.target() < new ChangeRows(writes, channels.head(channel.toString())).readThrough(label.user());
    }

    /** Messages of a section have just got their serials, from this one on. */
    public void stored(ChannelKey channel, SectionView section, Slice slice, long firstSerial) {
        ChannelHead head = channels.head(channel.toString());
        for (int i = 0; i < slice.count(); i++) {
            MessageBody body = MessageFields.decode(section.message(slice.ordinal() + i));
            Label label = Label.of(channel, section, body, progress);
            channels.label(head, firstSerial + i, label);
            Located message = new Located(firstSerial + i, label, progress.index, progress.logTime, slice, i);
            dropReplaced(head, message, body.getChange());
            // The check has let a user's reaction pass only if it has an effect.
            boolean toggles = section.messages() == 1 && !ChangeKinds.clearsReaction(body.getChange());
            index.add(head, message, TailMessage.expiry(progress.logTime, body.getTtlMs()), toggles);
            Original target = label.kind() == ChangeKind.CHANGE_KIND_DELETE
                    ? new ChangeRows(writes, head).original(label.target())
                    : null;
            if (target != null) {
                gone.addAll(index.remove(head, List.of(target.message()), false));
                deleted.add(new Deleted(head.channel(), List.of(target.message()), RemovalCause.DELETED_BY_CHANGE));
            }
        }
    }

    /** Removes the earlier changes that a new one takes the place of. */
    private void dropReplaced(ChannelHead head, Located message, Change change) {
        Label label = message.label();
        if (label.kind() == ChangeKind.CHANGE_KIND_EDIT) {
            boolean tooLarge = new LimitRules(writes, progress.policy).isOvergrown(head);
            List<Located> replaced = index.dropFullRevisions(new ChangeRows(writes, head), label.target(), tooLarge);
            deleted.add(new Deleted(head.channel(), replaced, RemovalCause.REPLACED_BY_EDIT));
        } else if (label.kind() == ChangeKind.CHANGE_KIND_READ) {
            List<Located> replaced = compaction.dropMarkers(head, message);
            deleted.add(new Deleted(head.channel(), replaced, RemovalCause.REPLACED_BY_MARKER));
        } else if (label.isChange() && ChangeKinds.clearsReaction(change) && progress.hasLevel(FeatureLevel.CROWDS)) {
            List<Located> cleared = new ChangeRows(writes, head)
                    .ofReaction(label.target(), label.reaction(), 0, Limits.DELETED_RANGE_MAX);
            index.remove(head, cleared, false);
            deleted.add(new Deleted(head.channel(), cleared, RemovalCause.REACTION_CLEARED));
        }
    }

    @Override
    public void beforeHide(ChannelHead head, long first, long last, RemovalCause cause) {
        boolean hasRows = switch (cause) {
            case DELETED, EXPIRED, LETTER_ENDED, RESTORED -> head.hasLabels();
            // This class has removed the rows already.
            case DELETED_BY_CHANGE,
                    WITH_ORIGINAL,
                    WITH_TRIMMED_ORIGINAL,
                    REPLACED_BY_EDIT,
                    REPLACED_BY_MARKER,
                    COMPACTED,
                    REACTION_CLEARED -> false;
            // A namespace with changes has no retention by key.
            case SUPERSEDED -> false;
        };
        if (hasRows) {
            removeRows(head, first, last);
        }
    }

    /** All runs of the range are indexed. */
    private void removeRows(ChannelHead head, long first, long last) {
        long from = Math.max(first, Math.max(head.firstLabelled(), head.firstReadable()));
        if (from > last) {
            return;
        }
        boolean isPurge = first <= head.firstReadable();
        if (isPurge && last - from >= Limits.DELETED_RANGE_MAX) {
            // The earlier runs of a purge will be trimmed, in bounded steps. Until then, this row makes erasure wait.
            from = RunCursor.at(writes, head, last - Limits.DELETED_RANGE_MAX).firstSerial();
            GoneQueue.add(writes, GoneQueue.of(head, from - 1, progress.logTime));
        }
        List<Located> messages = new ArrayList<>();
        ReadableMessages.forEach(
                writes, head, from, last, part -> messages.addAll(Located.of(part.run(), part.first(), part.last())));
        undone |= !isPurge && messages.stream().anyMatch(each -> foldsInto(each.label(), first));
        gone.addAll(index.remove(head, messages, isPurge));
    }

    private static boolean foldsInto(Label change, long before) {
        return (ChangeIndex.isFolded(change) && change.target() < before)
                || (change.thread() != 0 && change.thread() < before);
    }

    /** Whether a removal since the last call has undone a change of an earlier message, or a reply to one. It affects no stored state. */
    public boolean takeUndone() {
        boolean taken = undone;
        undone = false;
        return taken;
    }

    /** Replicas may differ in the rows of a purged run, so its changes are left to the leader. */
    @Override
    public void trimmed(ChannelHead head, TrimmedRun trimmed) {
        if (head.hasLabels()) {
            Run run = trimmed.decoded();
            index.remove(head, Located.of(run, run.firstSerial(), run.lastSerial()), true);
        }
    }

    /** Hides what the entry has deleted, and the changes of the messages that its cleanup names. Its runs must be indexed. */
    public void endEntry(@Nullable Cleanup cleanup) {
        for (Deleted each : deleted) {
            undone = each.cause == RemovalCause.DELETED_BY_CHANGE
                    && each.messages.getFirst().label().thread() != 0;
            hideAll(channels.head(each.channel), each.messages, each.cause);
        }
        deleted.clear();
        removeChanges(gone, Limits.REVISIONS_MAX, false);
        if (cleanup != null) {
            removeChanges(cleanup.getGoneList(), Math.min(Limits.REVISIONS_MAX, cleanup.getBudget()), true);
            compact(cleanup.getObsoleteList(), Math.min(Limits.REVISIONS_MAX, cleanup.getBudget()));
        }
    }

    private void compact(List<GoneMessage> named, int budget) {
        int left = budget;
        for (int i = 0; i < named.size() && left > 0; i++) {
            ChannelHead head = channels.head(named.get(i).getChannel());
            List<Located> obsolete = compaction.dropObsolete(head, named.get(i).getSerial(), left);
            hideAll(head, obsolete, RemovalCause.COMPACTED);
            left -= obsolete.size();
            if (left > 0) {
                GoneQueue.removeObsolete(writes, named.get(i));
            }
        }
    }

    /** Nothing in memory may carry over between entries. What retention hid after {@link #endEntry} is in the queue. */
    public void beginEntry() {
        gone.clear();
    }

    private void removeChanges(List<GoneMessage> messages, int budget, boolean named) {
        int left = budget;
        for (int i = 0; i < messages.size() && left > 0; i++) {
            ChannelHead head = channels.head(messages.get(i).getChannel());
            long serial = messages.get(i).getSerial();
            if (named && index.hidesExpired()) {
                left -= hideIfExpired(head, serial);
            }
            left -= removeChanges(head, serial, left);
            if (left > 0 && !(named && new ChangeRows(writes, head).awaitsTrim(serial))) {
                GoneQueue.remove(writes, messages.get(i));
            }
        }
    }

    /** Returns how many it removed. */
    private int hideIfExpired(ChannelHead head, long serial) {
        Original original = head.exists() ? new ChangeRows(writes, head).original(serial) : null;
        if (original == null || (original.expiresMillis() > progress.logTime && !isOldImport(original.message()))) {
            return 0;
        } // Neither erasure nor subscribers know in advance when an imported message expires.
        RemovalCause cause = original.expiresMillis() > progress.logTime ? RemovalCause.DELETED : RemovalCause.EXPIRED;
        deletions.hide(head.channel(), Gaps.of(serial, serial, GapCause.GAP_CAUSE_EXPIRED), cause);
        return 1;
    }

    private boolean isOldImport(Located message) {
        long ageMillis = progress.policy.getRetention().getAgeMs();
        return message.label().isImported() && ageMillis > 0 && progress.logTime - message.shownMillis() >= ageMillis;
    }

    /** Returns how many it removed. */
    private int removeChanges(ChannelHead head, long target, int max) {
        ChangeRows rows = new ChangeRows(writes, head);
        Original original = rows.original(target);
        if (target < 1 || !head.exists() || (original != null && original.expiresMillis() > progress.logTime)) {
            return 0;
        }
        List<Located> changes = rows.changes(target, max);
        if (changes.isEmpty()) {
            return 0;
        }
        changes.sort(Comparator.comparingLong(Located::serial));
        changes.forEach(change -> index.drop(rows, change));
        RemovalCause cause = isTrimmed(head, target) ? RemovalCause.WITH_TRIMMED_ORIGINAL : RemovalCause.WITH_ORIGINAL;
        hideAll(head, changes, cause);
        return changes.size();
    }

    /** They are in serial order. */
    private void hideAll(ChannelHead head, List<Located> changes, RemovalCause cause) {
        for (int from = 0, to = 1; to <= changes.size(); to++) {
            if (to == changes.size()
                    || changes.get(to).serial() != changes.get(to - 1).serial() + 1) {
                hide(head, changes.subList(from, to), cause);
                from = to;
            }
        }
    }

    private boolean isTrimmed(ChannelHead head, long serial) {
        return serial < head.firstSerial
                && Gaps.overlapping(writes, head, serial, serial, 1).stream()
                        .allMatch(gap -> gap.getCause() == GapCause.GAP_CAUSE_RETENTION);
    }

    /** Readers are always told of a deletion: they take the other causes for a loss, and start again. */
    private void hide(ChannelHead head, List<Located> adjacent, RemovalCause cause) {
        Located first = adjacent.get(0);
        HistoryGap gap = Gaps.of(first.serial(), first.serial() + adjacent.size() - 1, GapCause.GAP_CAUSE_DELETED);
        deletions.hideLabelled(head, gap, Lists.transform(adjacent, Located::index), cause);
    }
}
