package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.ChannelKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * Retention by age below feature level 7, which trims whole entries in log order. Log replay and rolling upgrades need
 * it. Owned by the apply thread.
 *
 * <p>At level 1 dead rows of {@link Keys#ENTRIES} count towards an entry's budget, so all replicas remove the same
 * ones. From level 2 on only retained runs count, so replicas may differ in the dead rows that they hold.
 */
public final class LegacyRetention implements RemovalListener {
    private static final int RUNS_SWEPT_PER_ENTRY = 256;

    /** Age in entries at which one is looked at first. */
    private static final int AGE_MIN = 64;

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final Retention retention;

    /** The oldest entry may have lost its last run, or be too old by now. */
    private boolean dirty = true;

    public LegacyRetention(PendingWrites writes, Progress progress, ChannelTable channels, Retention retention) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.retention = retention;
    }

    @Override
    public void trimmed(ChannelHead head, TrimmedRun run) {
        dirty = true;
    }

    /** Ends an entry of level 1. */
    public void sweepAtFirstLevel(long trimBeforeMillis) {
        ageOut(trimBeforeMillis);
        sweep();
        glean();
    }

    /** From level 2 on: trims whole entries before a log time, in log order, until {@code runsMax} runs are gone. */
    public void trimOlder(long beforeMillis, long runsMax) {
        long before = Math.min(beforeMillis, progress.logTime);
        if (before > 0) {
            trimInLogOrder(Long.MAX_VALUE, row -> EntryRuns.timeMillis(row) < before, runsMax);
        }
    }

    /** Trims the entries from below level 7 up to a watermark of {@link Expiry}. Returns the number of runs. */
    long trimWithoutPostings(long watermark, long runsMax) {
        return trimInLogOrder(watermark, row -> !PostingRow.hasPostings(row), runsMax);
    }

    /** Returns the number of trimmed runs. */
    private long trimInLogOrder(long below, Predicate<byte[]> due, long runsMax) {
        long runs = 0;
        try (Cursor rows = Expiry.entries(writes, progress, below)) {
            while (runs < runsMax && rows.next()) {
                byte[] row = rows.value();
                if (!due.test(row)) {
                    break;
                }
                List<EntryRuns.Name> names = EntryRuns.read(row).runs();
                ChannelHead[] heads = headsOf(names);
                for (int i = 0; i < heads.length; i++) {
                    runs += retention.trimIfRetained(heads[i], names.get(i)) ? 1 : 0;
                }
                writes.remove(rows.key());
                progress.trimmedBelow = Keys.number(rows.key()) + 1;
            }
        }
        return runs;
    }

    private ChannelHead[] headsOf(List<EntryRuns.Name> runs) {
        return channels.heads(
                runs.stream().map(run -> ChannelKey.of(run.name())).toArray(ChannelKey[]::new));
    }

    /** Notes that everything older is to go. A time in the future means now. */
    private void ageOut(long trimBeforeMillis) {
        long before = Math.min(trimBeforeMillis, progress.logTime);
        if (before > progress.trimBefore) {
            progress.trimBefore = before;
            dirty = true;
        }
    }

    /** Entries from the oldest on: those past their age, and those of which nothing is left; some at a time. */
    private void sweep() {
        if (!dirty) {
            return;
        }
        byte[] from = Keys.numbered(Keys.ENTRIES, progress.trimmedBelow);
        try (Cursor entries = writes.ascending(from, Keys.end(Keys.ENTRIES))) {
            for (int swept = 0; swept < RUNS_SWEPT_PER_ENTRY; ) {
                EntryRuns entry = entries.next() ? EntryRuns.read(entries.value()) : null;
                if (entry == null || !sweep(entry)) {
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
     * Forgets entries of which nothing is left, also between others: where only count and bytes decide, a quiet channel
     * keeps its messages for ever, and the oldest entry with them. Each entry is looked at again whenever it has got
     * twice as old; so all replicas look at the same ones, and nothing has to be remembered for it.
     */
    private void glean() {
        if (!retention.limitsChannels()) {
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
        entry.runs().forEach(run -> retention.trimIfRetained(channels.head(run), run));
        return true;
    }
}
