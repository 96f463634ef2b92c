package dev.skein.replication.shard.removal;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.row.ErasureTask;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreView;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Turns the oldest rows of the erasure tables into a bounded set of entries, and the changes that finish those rows. */
final class BatchPlanner {

    /** Rows, runs and indexes that a batch looks at, however few entries they give. */
    private static final int STEPS_MAX = 65_536;

    private final Redactor redactor;
    private final StoreView view;
    private final Progress progress;
    private final IndexRange rewritable;
    private final int entriesMax;

    private final SortedSet<Long> entries = new TreeSet<>();
    private final Set<Long> expiring = new HashSet<>();
    private final PendingWrites changes;
    private boolean advances;
    private int steps;

    BatchPlanner(Redactor redactor, IndexRange rewritable, int entriesMax) {
        this.redactor = redactor;
        this.view = redactor.view();
        this.progress = redactor.progress();
        this.rewritable = rewritable;
        this.entriesMax = Math.max(1, entriesMax);
        this.changes = new PendingWrites(view);
    }

    /** Returns where the tables begin once the changes are written. */
    Erasure.Start plan(Erasure.Start from, boolean whole) {
        long task = takeTasks(from.task());
        long expiry = takeExpiries(from.expiryAt(progress));
        if (whole) {
            takeExpiryScan();
        }
        return new Erasure.Start(task, expiry, progress.point());
    }

    SortedSet<Long> entries() {
        return entries;
    }

    /** The entries that have no row of {@link Keys#EXPIRIES} after this batch, unless one is added. */
    Set<Long> expiring() {
        return expiring;
    }

    PendingWrites changes() {
        return changes;
    }

    boolean advances() {
        return advances;
    }

    private boolean hasRoom() {
        return entries.size() < entriesMax && steps < STEPS_MAX;
    }

    /** Returns the lowest index that a task can have afterwards. */
    private long takeTasks(long from) {
        Map<ByteBuffer, Long> barriers = new LinkedHashMap<>();
        long unfinished = progress.index + 1;
        try (Cursor rows = Erasure.tasks(view, from)) {
            while (rows.next()) {
                long cause = Keys.number(rows.key());
                ErasureTask task = ErasureTask.read(rows.value());
                Optional<ErasureTask> rest =
                        hasRoom() && cause <= rewritable.to() ? take(cause, task) : Optional.of(task);
                if (rest.isEmpty()) {
                    remove(rows.key());
                    continue;
                }
                if (!rest.get().equals(task)) {
                    put(rows.key(), rest.get().row());
                }
                if (!(rest.get() instanceof ErasureTask.Barrier barrier)) {
                    unfinished = cause;
                    break;
                }
                barriers.put(ByteBuffer.wrap(rows.key()), barrier.through());
            }
        }
        return removePassed(barriers, unfinished);
    }

    private long removePassed(Map<ByteBuffer, Long> barriers, long unfinished) {
        long lowest = unfinished;
        for (Map.Entry<ByteBuffer, Long> barrier : barriers.entrySet()) {
            byte[] key = barrier.getKey().array();
            if (barrier.getValue() < unfinished) {
                remove(key);
            } else {
                lowest = Math.min(lowest, Keys.number(key));
            }
        }
        return lowest;
    }

    /** Returns what is left of the task. */
    private Optional<ErasureTask> take(long cause, ErasureTask task) {
        if (task instanceof ErasureTask.Entries listed) {
            entries.addAll(listed.indexes());
            steps++;
            return Optional.empty();
        }
        if (task instanceof ErasureTask.Serials range) {
            return take(range);
        }
        return task instanceof ErasureTask.Scan scan ? take(cause, scan) : Optional.of(task);
    }

    /** From the last serial down, because trimming removes runs from the first one up and queues their entries. */
    private Optional<ErasureTask> take(ErasureTask.Serials range) {
        ChannelHead head = ChannelHead.read(range.channel(), view.get(Keys.head(range.channel())));
        long first = Math.max(range.first(), head.firstSerial);
        long next = range.last();
        if (head.retains(next)) {
            RunCursor runs = RunCursor.down(view, head, next);
            for (; next >= first && hasRoom(); steps++) {
                Run run = runs.next();
                entries.add(run.index());
                next = run.firstSerial() - 1;
            }
        }
        if (next < range.first()) {
            return Optional.empty();
        }
        return Optional.of(
                head.retains(next)
                        ? new ErasureTask.Serials(range.channel(), range.first(), next)
                        : new ErasureTask.Barrier(progress.index));
    }

    /** Of the entries that were applied here, only those that the index shows to have lost a message are read. */
    private Optional<ErasureTask> take(long last, ErasureTask.Scan scan) {
        long next = Math.max(scan.from(), rewritable.from());
        for (; next <= last && hasRoom(); next++, steps++) {
            byte[] row = next > scan.known() ? null : view.get(Keys.numbered(Keys.ENTRIES, next));
            if (row == null || redactor.index().hasLostMessages(EntryRuns.read(row))) {
                entries.add(next);
            }
        }
        return next > last ? Optional.empty() : Optional.of(new ErasureTask.Scan(next, scan.known()));
    }

    /** Returns the earliest time that a row can have afterwards. */
    private long takeExpiries(long fromMillis) {
        long earliest = redactor.nowMillis();
        try (Cursor rows = Erasure.expiries(view, fromMillis, redactor.nowMillis())) {
            while (rows.next()) {
                long index = Keys.lastNumber(rows.key());
                if (index <= rewritable.to() && hasRoom()) {
                    addExpiring(index);
                    remove(rows.key());
                } else {
                    earliest = Math.min(earliest, Keys.number(rows.key()));
                    if (!hasRoom()) {
                        break;
                    }
                }
            }
        }
        return earliest;
    }

    private void takeExpiryScan() {
        try (Cursor scans = view.ascending(Keys.start(Keys.EXPIRY_SCANS), Keys.end(Keys.EXPIRY_SCANS))) {
            if (!hasRoom() || !scans.next() || Keys.number(scans.key()) > rewritable.to()) {
                return;
            }
            long last = Keys.number(scans.key());
            try (Cursor rows = ChannelReader.retained(view, new RowReader(scans.value()).number())) {
                while (rows.next() && Keys.number(rows.key()) <= last) {
                    if (!hasRoom()) {
                        put(
                                scans.key(),
                                new RowWriter().number(Keys.number(rows.key())).done());
                        return;
                    }
                    addExpiring(Keys.number(rows.key()));
                }
            }
            remove(scans.key());
        }
    }

    private void addExpiring(long index) {
        entries.add(index);
        expiring.add(index);
        steps++;
    }

    private void put(byte[] key, byte[] row) {
        changes.put(key, row);
        advances = true;
    }

    private void remove(byte[] key) {
        changes.remove(key);
        advances = true;
    }
}
