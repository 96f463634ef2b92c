package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import java.util.Map;
import java.util.TreeMap;

/**
 * Removes dead rows of {@link Keys#ENTRIES}: those whose runs were all trimmed by count or bytes, or became
 * {@link Hole}s. Used from level 2 on, where a dead row has no effect on any result, so each replica does this at its
 * own pace. A row whose other runs all lie in gaps is marked as {@linkplain EntryRuns#hollow hollow} instead.
 *
 * <p>An entry that lost a run is a suspect, and is checked once however many it lost meanwhile. Suspects are kept in
 * memory only. Those that a restart or the memory limit dropped are found by a scan of the table.
 */
public final class DeadEntries {

    /** Words of the bitmap; each takes about 90 bytes. */
    private static final int WORDS_MAX = 8_192;

    private static final long NONE = Long.MAX_VALUE;

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;

    /** A bitmap: index divided by 64 to the bits of those indexes. */
    private final TreeMap<Long, Long> suspects = new TreeMap<>();

    /** Suspects are checked round robin from this word on, so that none waits for ever. */
    private long nextWord;

    private long droppedFrom;
    private long scanFrom = NONE;
    private long scanTo;
    private boolean removedSome;

    public DeadEntries(PendingWrites writes, Progress progress, ChannelTable channels) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.droppedFrom = progress.uncheckedFrom == 0 ? NONE : progress.uncheckedFrom;
    }

    /** The entry has lost a run. */
    void suspect(long index) {
        if (suspects.size() < WORDS_MAX) {
            suspects.merge(index / Long.SIZE, 1L << (index % Long.SIZE), (a, b) -> a | b);
        } else {
            droppedFrom = Math.min(droppedFrom, index);
        }
    }

    /** Any entry from this one on may have lost a run. */
    void suspectFrom(long index) {
        droppedFrom = Math.min(droppedFrom, index);
    }

    /** Any row may be dead. */
    public void suspectAll() {
        droppedFrom = 1;
    }

    /** No row below this index waits for a check; 0 when none does. Stored, so that a restart loses no suspect. */
    public long uncheckedFrom() {
        long first = suspects.isEmpty() ? NONE : Math.max(1, suspects.firstKey() * Long.SIZE);
        long from = Math.min(first, Math.min(droppedFrom, scanFrom));
        return from == NONE ? 0 : from;
    }

    /** Whether {@link #tidy} has anything to do. */
    public boolean isUntidy() {
        return removedSome || uncheckedFrom() != 0;
    }

    /**
     * Checks suspects, and returns what is left of the budget of rows.
     */
    public long check(long rowsMax) {
        long left = rowsMax;
        while (left > 0 && !suspects.isEmpty()) {
            Map.Entry<Long, Long> next = suspects.ceilingEntry(nextWord);
            long word = next == null ? suspects.firstKey() : next.getKey();
            long bits = suspects.getOrDefault(word, 0L);
            for (; bits != 0 && left > 0; bits &= bits - 1, left--) {
                checkRow(word * Long.SIZE + Long.numberOfTrailingZeros(bits));
            }
            if (bits == 0) {
                suspects.remove(word);
            } else {
                suspects.put(word, bits);
            }
            nextWord = word + 1;
        }
        return left;
    }

    /** Checks suspects, continues the scan, and moves {@link Progress#trimmedBelow} past removed rows. */
    public void tidy(int rowsMax) {
        scan(rowsMax / 2 + check(rowsMax / 2));
        if (removedSome) {
            removedSome = false;
            try (Cursor rows = rows(0, NONE)) {
                progress.trimmedBelow = rows.next() ? Keys.number(rows.key()) : progress.index + 1;
            }
        }
    }

    private void scan(long rowsMax) {
        if (scanFrom == NONE) {
            scanFrom = droppedFrom;
            scanTo = progress.index + 1;
            droppedFrom = NONE;
        }
        if (scanFrom == NONE) {
            return;
        }
        try (Cursor rows = rows(scanFrom, scanTo)) {
            for (long i = 0; i < rowsMax; i++) {
                if (!rows.next()) {
                    scanFrom = NONE;
                    return;
                }
                removeIfDead(rows.key(), rows.value());
                scanFrom = Keys.number(rows.key()) + 1;
            }
        }
    }

    private Cursor rows(long from, long to) {
        long start = Math.min(to, Math.max(from, progress.trimmedBelow));
        return writes.ascending(Keys.numbered(Keys.ENTRIES, start), Keys.numbered(Keys.ENTRIES, to));
    }

    private void checkRow(long index) {
        byte[] key = Keys.numbered(Keys.ENTRIES, index);
        byte[] row = index < progress.trimmedBelow ? null : writes.get(key);
        if (row != null) {
            removeIfDead(key, row);
        }
    }

    private void removeIfDead(byte[] key, byte[] row) {
        boolean retained = EntryRuns.anyRun(row, channels::isRetained);
        if (retained && (!progress.hasGaps || (!EntryRuns.isHollow(row) && isReadable(row)))) {
            return;
        }
        if (!retained || !EntryRuns.anyRun(row, this::needsPosting)) {
            writes.remove(key);
            removedSome = true;
        } else if (!EntryRuns.isHollow(row)) {
            writes.put(key, EntryRuns.hollow(row));
        }
    }

    private boolean needsPosting(EntryRuns.Name run) {
        return channels.isRetained(run)
                && !Hole.covers(writes, channels.head(run), run.firstSerial(), run.firstSerial());
    }

    /** The first test needs no lookup in the index, and decides most rows. */
    private boolean isReadable(byte[] row) {
        return EntryRuns.anyRun(row, this::startsReadable) || EntryRuns.anyRun(row, this::isReadable);
    }

    private boolean startsReadable(EntryRuns.Name run) {
        return channels.isRetained(run) && !Gaps.hides(writes, channels.head(run), run.firstSerial());
    }

    private boolean isReadable(EntryRuns.Name run) {
        return Gaps.isReadable(writes, channels.head(run), run);
    }
}
