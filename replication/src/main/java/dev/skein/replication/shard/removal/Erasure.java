package dev.skein.replication.shard.removal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.ErasureTask;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * A replica's durable queue of entries to redact. Apply fills it in the same write that hides a message. Entries that
 * retention by age removes are not queued, because the log releases them whole.
 *
 * <p>One batch may be open at a time. Every method throws a {@link dev.skein.replication.ReplicationException} while a
 * snapshot is being loaded. Thread-safe.
 */
public final class Erasure {

    /** Due rows that {@link #dueThrough} reads before it settles for the applied index. */
    private static final int EXPIRIES_READ_MAX = 4_096;

    /**
     * Where the tables begin, so that no cursor passes over the tombstones of finished rows.
     *
     * @param task no task has a lower index
     * @param expiry no row had an earlier time when the state was at {@code point}. Later ones are after its log time
     */
    record Start(long task, long expiry, AppliedPoint point) {

        long expiryAt(Progress progress) {
            return progress.index == point.index() ? expiry : Math.min(expiry, point.logTimeMillis());
        }
    }

    private final ShardStore store;
    private final LoadGuard guard;
    private volatile Start start = new Start(0, 0, AppliedPoint.START);

    public Erasure(ShardStore store, LoadGuard guard) {
        this.store = store;
        this.guard = guard;
    }

    /** Redacts entries that are not queued, such as those fetched from another replica. */
    public Redactor redactor(long nowMillis) {
        return new Redactor(guard.view(store), nowMillis);
    }

    /** The index up to which entries must be rewritable to do the work that is due; empty when none is due. */
    public OptionalLong dueThrough(long nowMillis) {
        Start from = start;
        try (StoreView view = guard.view(store)) {
            Progress progress = Progress.of(view);
            long due = Math.max(lastNumber(view, Keys.ERASURES, from.task()), lastNumber(view, Keys.EXPIRY_SCANS, 0));
            try (Cursor rows = expiries(view, from.expiryAt(progress), Math.max(nowMillis, progress.logTime))) {
                for (int read = 0; due < progress.index && rows.next(); read++) {
                    due = read == EXPIRIES_READ_MAX ? progress.index : Math.max(due, Keys.lastNumber(rows.key()));
                }
            }
            return due == 0 ? OptionalLong.empty() : OptionalLong.of(due);
        }
    }

    /** Everything that entries up to this index deleted, superseded or trimmed by count or bytes is redacted. */
    public long erasedThrough() {
        Start from = start;
        try (StoreView view = guard.view(store);
                Cursor tasks = tasks(view, from.task())) {
            if (!tasks.next()) {
                return Progress.of(view).index;
            }
            // A scan stands for all the entries that this replica skipped.
            return ErasureTask.read(tasks.value()) instanceof ErasureTask.Scan scan
                    ? scan.known()
                    : Keys.number(tasks.key()) - 1;
        }
    }

    /**
     * Takes work from the queue, oldest first. It stays queued until the batch is {@linkplain ErasureBatch#done done}.
     *
     * @param rewritable from the first index that the log stores to the last one that will never be applied again
     * @param entriesMax about so many entries
     * @param whole whether the log has every retained entry
     */
    public ErasureBatch next(IndexRange rewritable, long nowMillis, int entriesMax, boolean whole) {
        Start from = start;
        Redactor redactor = redactor(nowMillis);
        try {
            BatchPlanner planner = new BatchPlanner(redactor, rewritable, entriesMax);
            Start reached = planner.plan(from, whole);
            return new ErasureBatch(redactor, planner, changes -> {
                store.write(changes);
                start = reached;
            });
        } catch (RuntimeException e) {
            redactor.close();
            throw e;
        }
    }

    /**
     * Queues the entries with presence data. No batch may be open.
     *
     * @return false if the user is still a member of a channel; nothing was done then
     */
    public boolean queuePresence(String user) {
        byte[] suffix = ("\0" + user).getBytes(UTF_8);
        long index;
        try (StoreView view = guard.view(store);
                Cursor users = view.ascending(Keys.start(Keys.MEMBER_USERS), Keys.end(Keys.MEMBER_USERS))) {
            while (users.next()) {
                byte[] key = users.key();
                if (Arrays.equals(key, Math.max(0, key.length - suffix.length), key.length, suffix, 0, suffix.length)) {
                    return false;
                }
            }
            index = Progress.of(view).index;
        }
        ErasureTask scan = new ErasureTask.Scan(1, index - 1);
        if (index > 0 && store.get(scan.key(index)) == null) {
            store.write(change -> change.accept(scan.key(index), scan.row()));
            start = new Start(Math.min(start.task(), index), start.expiry(), start.point());
        }
        return true;
    }

    static Cursor tasks(StoreReader view, long from) {
        return view.ascending(Keys.numbered(Keys.ERASURES, from), Keys.end(Keys.ERASURES));
    }

    static Cursor expiries(StoreReader view, long fromMillis, long nowMillis) {
        return view.ascending(
                Keys.numbered(Keys.EXPIRIES, Math.min(fromMillis, nowMillis)),
                Keys.numbered(Keys.EXPIRIES, nowMillis + 1));
    }

    private static long lastNumber(StoreReader view, byte table, long from) {
        try (Cursor rows = view.descending(Keys.numbered(table, from), Keys.end(table))) {
            return rows.next() ? Keys.number(rows.key()) : 0;
        }
    }
}
