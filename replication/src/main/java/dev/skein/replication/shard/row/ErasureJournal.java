package dev.skein.replication.shard.row;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Records which entries hold bytes that must be erased, in the same write as the state that hides them. The rows are
 * local to the replica and affect no result. Writes nothing below feature level 4. Owned by the apply thread.
 */
public final class ErasureJournal {

    /** An entry is looked at after this time at the latest, so that its row does not long outlive it. */
    private static final long EXPIRY_WAIT_MILLIS_MAX = TimeUnit.DAYS.toMillis(7);

    private static final byte[] EMPTY = {};

    private final PendingWrites writes;
    private final Progress progress;

    // Of the entry being applied.
    private final SortedSet<Long> entries = new TreeSet<>();
    private long firstExpiry = Long.MAX_VALUE;
    private int ranges;

    public ErasureJournal(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
    }

    /** An entry holds a body that nobody can read any more. */
    public void entry(long index) {
        if (progress.erases()) {
            entries.add(index);
        }
    }

    /** The entries that hold these serials do. */
    public void serials(String channel, long first, long last) {
        ErasureTask task = new ErasureTask.Serials(channel, first, last);
        // An import may have several; their keys follow those that the kinds take.
        writes.append(Keys.numbered(Keys.ERASURES, progress.index, Byte.MAX_VALUE + ++ranges), task.row());
    }

    /** A message of the present entry expires. */
    public void expires(long millis) {
        firstExpiry = Math.min(firstExpiry, millis);
    }

    /** Writes what the entry has caused. */
    public void endEntry() {
        if (!entries.isEmpty()) {
            ErasureTask task = new ErasureTask.Entries(List.copyOf(entries));
            writes.append(task.key(progress.index), task.row());
            entries.clear();
        }
        if (firstExpiry != Long.MAX_VALUE) {
            schedule(writes, progress.index, firstExpiry, progress.logTime);
            firstExpiry = Long.MAX_VALUE;
        }
        ranges = 0;
    }

    /** Has an entry looked at when a message of it expires, and never at or before {@code nowMillis}. */
    public static void schedule(PendingWrites writes, long index, long expiresMillis, long nowMillis) {
        long due = Math.max(nowMillis + 1, Math.min(expiresMillis, nowMillis + EXPIRY_WAIT_MILLIS_MAX));
        writes.append(Keys.numbered(Keys.EXPIRIES, due, index), EMPTY);
    }

    /** Has the log searched, because nothing was recorded for the entries above {@code known} and up to an index. */
    public static void scan(PendingWrites writes, long known, long index) {
        ErasureTask task = new ErasureTask.Scan(1, known);
        writes.put(task.key(index), task.row());
        writes.put(
                Keys.numbered(Keys.EXPIRY_SCANS, index),
                new RowWriter().number(known + 1).done());
    }
}
