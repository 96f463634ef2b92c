package dev.skein.replication.shard;

import dev.skein.replication.store.Cursor;
import java.util.List;

/**
 * Takes messages away, whole runs from the oldest on. By count and bytes: when their channel gets a message, and so that at least
 * what the policy grants stays. By age: in log order, when an entry says before which time. Each entry pays for a bounded
 * amount; what is left over goes with the next ones. Owned by the apply thread.
 *
 * <p>At level 1 dead rows of {@link Keys#ENTRIES} count towards that amount ({@link #sweep}, {@link #glean}). From
 * level 2 on only retained runs count ({@link #trimOlder}), so replicas may differ in the dead rows that they hold.
 */
final class Retention {

    private static final int RUNS_PER_CHANNEL_AND_ENTRY = 64;
    private static final int RUNS_SWEPT_PER_ENTRY = 256;

    /** Age in entries at which one is looked at first. */
    private static final int AGE_MIN = 64;

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final DeadEntries dead;
    private final TrimTotals totals;

    /** The oldest entry may have lost its last run, or be too old by now. */
    private boolean dirty = true;

    Retention(PendingWrites writes, Progress progress, ChannelTable channels, DeadEntries dead, TrimTotals totals) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.dead = dead;
        this.totals = totals;
    }

    /** By count and bytes, on the channels that just got messages. */
    void enforce(List<ChannelHead> heads) {
        if (limitsChannels()) {
            heads.forEach(this::enforce);
        }
    }

    private void enforce(ChannelHead head) {
        for (int i = 0; i < RUNS_PER_CHANNEL_AND_ENTRY && isOverLimit(head); i++) {
            if (!isSurplus(head, channels.oldest(head))) {
                return;
            }
            Run run = trim(head);
            if (progress.isBounded()) {
                dead.suspect(run.index());
            }
            dirty = true;
        }
    }

    /**
     * Level 2: removes runs older than a time, in log order and entry by entry. A time in the future means now.
     *
     * @param runsMax no further entry is begun once so many retained runs were removed
     */
    void trimOlder(long trimBeforeMillis, long runsMax) {
        long before = Math.min(trimBeforeMillis, progress.logTime);
        if (before <= 0) {
            return;
        }
        byte[] from = Keys.numbered(Keys.ENTRIES, progress.trimmedBelow);
        try (Cursor entries = writes.ascending(from, Keys.end(Keys.ENTRIES))) {
            for (long runs = 0; runs < runsMax && entries.next(); ) {
                EntryRuns entry = EntryRuns.read(entries.value());
                if (entry.timeMillis() >= before) {
                    return;
                }
                for (EntryRuns.Name name : entry.runs()) {
                    runs += trimIfRetained(name) ? 1 : 0;
                }
                writes.remove(entries.key());
                progress.trimmedBelow = Keys.number(entries.key()) + 1;
            }
        }
    }

    /** Notes that everything older is to go. A time in the future means now. */
    void ageOut(long trimBeforeMillis) {
        long before = Math.min(trimBeforeMillis, progress.logTime);
        if (before > progress.trimBefore) {
            progress.trimBefore = before;
            dirty = true;
        }
    }

    /** Entries from the oldest on: those past their age, and those of which nothing is left; some at a time. */
    void sweep() {
        if (!dirty) {
            return;
        }
        byte[] from = Keys.numbered(Keys.ENTRIES, progress.trimmedBelow);
        try (Cursor entries = writes.ascending(from, Keys.end(Keys.ENTRIES))) {
            for (int swept = 0; swept < RUNS_SWEPT_PER_ENTRY; ) {
                EntryRuns entry = entries.next() ? EntryRuns.read(entries.value()) : EntryRuns.NONE;
                if (entry == EntryRuns.NONE || !sweep(entry)) {
                    dirty = false;
                    return;
                }
                swept += entry.runs().size();
                writes.remove(entries.key());
                progress.trimmedBelow = Keys.number(entries.key()) + 1;
            }
        }
    }

    /**
     * Forgets entries of which nothing is left, also between others: where only count and bytes decide, a quiet channel keeps its messages for ever, and the oldest entry with them.
     * Each entry is looked at again whenever it has got twice as old; so all replicas look at the same ones, and nothing has to be remembered for it.
     */
    void glean() {
        if (!limitsChannels()) {
            return;
        }
        for (long age = AGE_MIN; progress.index - age >= progress.trimmedBelow; age *= 2) {
            byte[] key = Keys.numbered(Keys.ENTRIES, progress.index - age);
            byte[] row = writes.get(key);
            if (row != null && !EntryRuns.anyRun(row, channels::isRetained)) {
                writes.remove(key);
            }
        }
    }

    /** Whether nothing of the entry is left after this. */
    private boolean sweep(EntryRuns entry) {
        if (entry.timeMillis() >= progress.trimBefore) {
            return entry.runs().stream().noneMatch(channels::isRetained);
        }
        entry.runs().forEach(this::trimIfRetained);
        return true;
    }

    /** For a run of the oldest entry. */
    private boolean trimIfRetained(EntryRuns.Name name) {
        ChannelHead head = channels.head(name.channel());
        if (!head.retains(name.firstSerial())) {
            return false;
        }
        if (head.firstSerial != name.firstSerial()) {
            throw new StateBrokenException("channel " + name.channel() + " starts at " + head.firstSerial
                    + " but the oldest entry with it at " + name.firstSerial());
        }
        trim(head);
        return true;
    }

    private Run trim(ChannelHead head) {
        Run run = channels.trim(head);
        totals.add(run);
        return run;
    }

    private boolean isOverLimit(ChannelHead head) {
        return isOver(head.lastSerial - head.firstSerial + 1, messagesMax()) || isOver(head.bytes, bytesMax());
    }

    /** Whether enough stays without the run. */
    private boolean isSurplus(ChannelHead head, Run run) {
        long messagesLeft = head.lastSerial - run.lastSerial();
        long bytesLeft = head.bytes - run.bytes();
        return messagesMax() > 0 && messagesLeft >= messagesMax() || bytesMax() > 0 && bytesLeft >= bytesMax();
    }

    private static boolean isOver(long amount, long max) {
        return max > 0 && amount > max;
    }

    boolean limitsChannels() {
        return messagesMax() != 0 || bytesMax() != 0;
    }

    private long messagesMax() {
        return progress.policy.getRetention().getMessagesPerChannel();
    }

    private long bytesMax() {
        return progress.policy.getRetention().getBytesPerChannel();
    }
}
