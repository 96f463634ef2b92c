package dev.skein.replication.shard.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads {@link Keys#GONE}: the messages whose changes must follow them, and from feature level 8 on all that expire,
 * by the time from which they are gone. A row is only a reminder.
 * The leader names it in an entry, and apply checks it. {@link Keys#OBSOLETE} and {@link Keys#IMPORTED} are queues of the same kind. An instance
 * belongs to one thread.
 */
public final class GoneQueue {
    /** Messages named in one entry. Even the longest channel names fit. */
    private static final int NAMED_MAX = 2_048;

    private static final int NAME_AT = 1 + 2 * Long.BYTES;

    /** No row has an earlier time, so no cursor passes over the tombstones of finished rows. */
    private long fromMillis;

    /** The last entry that has added imported messages, which can have any time. */
    private long importIndex;

    private final byte table;
    private final int namedMax;

    public GoneQueue() {
        this(Keys.GONE, NAMED_MAX);
    }

    private GoneQueue(byte table, int namedMax) {
        this.table = table;
        this.namedMax = namedMax;
    }

    /** The changes that are to be compacted, by the time at which they were stored. Each costs a lookup in the index. */
    public static GoneQueue ofObsolete() {
        return new GoneQueue(Keys.OBSOLETE, NAMED_MAX / 4);
    }

    /** The imported messages, by their own times. */
    public static GoneQueue ofImported() {
        return new GoneQueue(Keys.IMPORTED, NAMED_MAX);
    }

    /** The first messages that are due by a log time. */
    public List<GoneMessage> due(StoreReader view, long millis) {
        if (table == Keys.IMPORTED) {
            byte[] row = view.get(Keys.start(table));
            if (row == null) {
                return List.of();
            }
            long index = new RowReader(row).number();
            fromMillis = index == importIndex ? fromMillis : 0;
            importIndex = index;
        }
        return find(view, millis, namedMax, any -> true);
    }

    /** Whether a message that was gone by a log time may still have readable changes. */
    public boolean hasOrphans(StoreReader view, long millis) {
        Progress progress = Progress.of(view);
        return !find(view, millis, 1, gone -> {
                    ChangeRows rows = new ChangeRows(view, ChannelHead.of(view, progress, gone.getChannel()));
                    return !rows.changes(gone.getSerial(), 1).isEmpty() || rows.awaitsTrim(gone.getSerial());
                })
                .isEmpty();
    }

    private List<GoneMessage> find(StoreReader view, long millis, int max, Predicate<GoneMessage> wanted) {
        List<GoneMessage> found = new ArrayList<>();
        // Apart from imports, apply adds no row before its log time.
        long earliest = Math.min(millis, Progress.of(view).logTime);
        try (Cursor rows =
                view.ascending(Keys.numbered(table, Math.min(fromMillis, millis)), Keys.numbered(table, millis + 1))) {
            while (found.size() < max && rows.next()) {
                GoneMessage gone = read(rows.key());
                earliest = Math.min(earliest, gone.getDueMs());
                if (wanted.test(gone)) {
                    found.add(gone);
                }
            }
        }
        fromMillis = earliest;
        return found;
    }

    static GoneMessage of(ChannelHead head, long serial, long dueMillis) {
        return GoneMessage.newBuilder()
                .setChannel(head.channel())
                .setSerial(serial)
                .setDueMs(dueMillis)
                .build();
    }

    static void add(PendingWrites writes, GoneMessage gone) {
        writes.put(key(Keys.GONE, gone), new byte[0]);
    }

    static void remove(PendingWrites writes, GoneMessage gone) {
        writes.remove(key(Keys.GONE, gone));
    }

    static void addObsolete(PendingWrites writes, GoneMessage change) {
        writes.put(key(Keys.OBSOLETE, change), new byte[0]);
    }

    static void removeObsolete(PendingWrites writes, GoneMessage change) {
        writes.remove(key(Keys.OBSOLETE, change));
    }

    static void addImported(PendingWrites writes, GoneMessage message, long index) {
        writes.put(key(Keys.IMPORTED, message), new byte[0]);
        writes.put(Keys.start(Keys.IMPORTED), new RowWriter().number(index).done());
    }

    static void removeImported(PendingWrites writes, GoneMessage message) {
        writes.remove(key(Keys.IMPORTED, message));
    }

    private static byte[] key(byte table, GoneMessage gone) {
        return Bytes.concat(
                Keys.numbered(table, gone.getDueMs(), gone.getSerial()),
                gone.getChannelBytes().toByteArray());
    }

    static GoneMessage read(byte[] key) {
        return GoneMessage.newBuilder()
                .setDueMs(Keys.number(key))
                .setSerial(ByteBuffer.wrap(key).getLong(1 + Long.BYTES))
                .setChannel(new String(key, NAME_AT, key.length - NAME_AT, UTF_8))
                .build();
    }
}
