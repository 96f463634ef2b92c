package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.index.PostingCursor;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.StateBrokenException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Takes messages away, whole runs from the oldest on. By count and bytes: when their channel gets a message, and so that at least
 * what the policy grants stays. By age: as {@link Expiry} directs. Each entry pays for a bounded
 * amount; what is left over goes with the next ones. Owned by the apply thread.
 */
public final class Retention {

    private static final int RUNS_PER_CHANNEL_AND_ENTRY = 64;
    private static final int STRETCHES_COUNTED_PER_ENTRY = 256;

    /** Trimmed serials for which expiry keeps the gaps, and with them the causes. No other retention may pass them. */
    private static final int EXPLAINED_SERIALS_MAX = 16_384;

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final RemovalDispatcher removals;
    private final GapTable gaps;
    private final List<String> leftOver = new ArrayList<>();
    private ChannelLimits limits;
    private LimitRules rules;

    public Retention(PendingWrites writes, Progress progress, ChannelTable channels, RemovalDispatcher removals) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.removals = removals;
        this.gaps = channels.gaps;
        this.limits = ChannelLimits.of(progress.policy);
        rules = new LimitRules(writes, progress.policy, limits);
    }

    /** The limits may have changed. */
    public void policyChanged() {
        limits = ChannelLimits.of(progress.policy);
        rules = new LimitRules(writes, progress.policy, limits);
    }

    /** By count and bytes, on the channels that just got messages. */
    public void enforce(List<ChannelHead> heads) {
        if (!limits.trims()) {
            return;
        }
        for (ChannelHead head : heads) {
            count(head, STRETCHES_COUNTED_PER_ENTRY);
            boolean capped = enforce(head, RUNS_PER_CHANNEL_AND_ENTRY) == RUNS_PER_CHANNEL_AND_ENTRY;
            if ((capped && progress.isBounded()) || rules.isBehind(head)) {
                leftOver.add(head.channel());
            }
        }
    }

    /** Level 2: by count and bytes, on channels that the leader named, until so many runs are removed. */
    public void enforce(List<String> names, long runsMax) {
        long left = runsMax;
        for (int i = 0; i < names.size() && left > 0; i++) {
            ChannelHead head = channels.head(names.get(i));
            left -= trimCleared(head, left);
            left -= trimWhile(head, left, () -> startsWithExpiredRestoredRun(head));
            long counted = count(head, left);
            left -= counted + enforce(head, left);
        }
    }

    /** Level 2: forgets those of the named channels that are still idle. */
    public void forget(List<String> names) {
        for (String name : names) {
            ChannelHead head = channels.head(name);
            if (limits.isIdle(head, progress.logTime)) {
                gaps.dropTrimmed(head);
                channels.forget(head);
            }
        }
    }

    /** Trims some of the runs that lie in the gaps at a channel's beginning, and leaves the rest to the leader's timer. */
    void trimCleared(ChannelHead head) {
        if (trimCleared(head, RUNS_PER_CHANNEL_AND_ENTRY) == RUNS_PER_CHANNEL_AND_ENTRY) {
            leftOver.add(head.channel());
        }
    }

    private long trimCleared(ChannelHead head, long runsMax) {
        long runs = 0;
        for (; runs < runsMax && startsWithClearedRun(head); runs++) {
            Run run = channels.oldest(head);
            takeHidden(head, run);
            takeHoles(head);
            removals.releaseTrimmed(run.index());
        }
        return runs;
    }

    private boolean startsWithClearedRun(ChannelHead head) {
        return head.firstReadable() > head.firstSerial && channels.oldest(head).lastSerial() < head.firstReadable();
    }

    /** Channels that reached the cap on runs per entry since the last call. */
    public List<String> takeLeftOver() {
        List<String> taken = List.copyOf(leftOver);
        leftOver.clear();
        return taken;
    }

    /** Counts the channel's readable messages, if its limits need that. Returns the work done. */
    private long count(ChannelHead head, long stretchesMax) {
        if (!rules.isBehind(head)) {
            return 0;
        }
        channels.changed(head);
        gaps.cache().use(writes, head);
        long readable = head.firstReadable();
        long work = rules.count(head, progress.logTime, stretchesMax, expired -> {
            HistoryGap range = Gaps.of(expired.first(), expired.last(), GapCause.GAP_CAUSE_EXPIRED);
            removals.beforeHide(head, expired.first(), expired.last(), RemovalCause.EXPIRED);
            removals.release(head, expired.run(), expired.first(), expired.last(), RemovalCause.EXPIRED);
            gaps.add(head, expired.first(), expired.last(), range.getCause());
            removals.hidden(head, range, RemovalCause.EXPIRED);
        });
        if (head.firstReadable() > readable) {
            trimCleared(head);
            if (head.firstSerial - head.marks.firstGap() > EXPLAINED_SERIALS_MAX) {
                gaps.dropTrimmed(head);
            }
        }
        progress.digest.add(head.marks.tally().messages());
        progress.digest.add(head.marks.tally().bytes());
        return work;
    }

    /** Returns how many runs it removed. */
    private long enforce(ChannelHead head, long runsMax) {
        return trimWhile(head, runsMax, () -> limits.isExceeded(head) && rules.isSurplus(head, channels.oldest(head)));
    }

    private boolean startsWithExpiredRestoredRun(ChannelHead head) {
        long age = ChannelLimits.restoredAgeMillis(progress);
        return age > 0
                && !head.isEmpty()
                && channels.oldest(head).isRestored(progress.importedSerial)
                && progress.logTime - channels.oldest(head).timeMillis() > age;
    }

    private long trimWhile(ChannelHead head, long runsMax, BooleanSupplier due) {
        long runs = 0;
        for (; runs < runsMax && due.getAsBoolean(); runs++) {
            Run run = channels.oldest(head);
            trim(head, run);
            removals.releaseTrimmed(run.index());
        }
        return runs;
    }

    /** Trims a channel's oldest run. If no other table refers to the channel, the run is not decoded in full. */
    void expire(ChannelHead head, PostingCursor run) {
        if (head.firstSerial != run.firstSerial() || head.marks.affectTrimming()) {
            trimIfRetained(head, EntryRuns.Name.of(run.linked()));
            return;
        }
        channels.trim(head, run.lastSerial(), PostingBody.bytes(run), run.index(), run.timeMillis());
        removals.trimmed(head, run);
    }

    /** For a run of the oldest entry. */
    boolean trimIfRetained(ChannelHead head, EntryRuns.Name name) {
        if (!head.retains(name.firstSerial())) {
            return false;
        }
        if (head.firstSerial != name.firstSerial()) {
            throw new StateBrokenException("channel " + name.channel() + " starts at " + head.firstSerial
                    + " but the oldest entry with it at " + name.firstSerial());
        }
        Run posted = name.run();
        trim(head, posted != null ? posted : channels.oldest(head));
        return true;
    }

    private void trim(ChannelHead head, Run run) {
        long readable = head.firstReadable();
        rules.discount(head, run);
        channels.trim(head, run);
        removals.trimmed(head, run, readable);
        if (run.lastSerial() >= readable) {
            gaps.dropTrimmed(head);
            // Retention may have uncovered a gap.
            if (head.firstReadable() > head.firstSerial) {
                leftOver.add(head.channel());
            }
        }
        takeHoles(head);
    }

    /** Expiry finds runs through their entries' rows, which a hole may have lost. */
    private void takeHoles(ChannelHead head) {
        for (Hole hole = Hole.at(writes, head, head.firstSerial);
                hole != null;
                hole = Hole.at(writes, head, head.firstSerial)) {
            writes.remove(Hole.key(head, hole.firstSerial()));
            takeHidden(head, hole.run());
        }
    }

    private void takeHidden(ChannelHead head, Run run) {
        channels.trim(head, run);
        removals.trimmed(head, run, run.lastSerial() + 1);
    }

    public boolean limitsChannels() {
        return limits.trims();
    }
}
