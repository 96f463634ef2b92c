package dev.skein.replication.shard.dedup;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The remembered message ids below feature level 7: a row of {@link Keys#MESSAGE_IDS} for each id, and one of {@link
 * Keys#ID_EXPIRY} for each entry. After an upgrade they are read until they expire. Owned by the apply thread.
 */
public final class LegacyIdRows {
    /** Entries whose ids are removed per entry applied: more than one, so that it keeps up. */
    private static final int SWEEP_PER_ENTRY = 4;

    private final PendingWrites writes;
    private final Progress progress;
    private final LongUnaryOperator expiry;
    private final List<Id> ofEntry = new ArrayList<>();

    /** Nothing expires before this log time; found anew after a restart or a policy change. */
    private long nextExpiry;

    /** Whether any id may have a row. */
    private boolean hasRows;

    /** The message that had an id. */
    record Original(long serial, long shardSerial, long timeMillis) {}

    private record Id(String channel, ByteString id) {}

    /** @param expiry from the log time of a message to that at which its id is forgotten */
    LegacyIdRows(PendingWrites writes, Progress progress, LongUnaryOperator expiry) {
        this.writes = writes;
        this.progress = progress;
        this.expiry = expiry;
        try (Cursor entries = entries()) {
            hasRows = entries.next();
            nextExpiry = hasRows ? expiry.applyAsLong(new RowReader(entries.value()).number()) : Long.MAX_VALUE;
        }
    }

    /**
     * The rows of the ids that a row of {@link Keys#ID_EXPIRY} lists. An id that was used again belongs to the later
     * entry.
     */
    public static List<Map.Entry<byte[], byte[]>> idsOf(StoreReader view, byte[] key, byte[] row) {
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        RowReader ids = new RowReader(row);
        ids.number();
        for (int left = ids.count(); left > 0; left--) {
            byte[] idKey = Keys.messageId(ids.text(), ids.bytes());
            byte[] idRow = view.get(idKey);
            if (idRow != null && new RowReader(idRow).number() == Keys.number(key)) {
                rows.add(Map.entry(idKey, idRow));
            }
        }
        return rows;
    }

    @Nullable
    Original find(ChannelKey channel, ByteString id) {
        byte[] row = hasRows ? writes.get(Keys.messageId(channel.toString(), id)) : null;
        if (row == null) {
            return null;
        }
        RowReader reader = new RowReader(row);
        reader.number();
        return new Original(reader.number(), reader.number(), reader.number());
    }

    void remember(ChannelKey channel, ByteString id, Original message) {
        hasRows = true;
        byte[] row = new RowWriter()
                .number(progress.index)
                .number(message.serial)
                .number(message.shardSerial)
                .number(message.timeMillis)
                .done();
        writes.put(Keys.messageId(channel.toString(), id), row);
        ofEntry.add(new Id(channel.toString(), id));
    }

    /** Notes when the entry's ids expire. */
    void endEntry() {
        if (ofEntry.isEmpty()) {
            return;
        }
        RowWriter row = new RowWriter().number(progress.logTime).number(ofEntry.size());
        ofEntry.forEach(id -> row.text(id.channel()).bytes(id.id()));
        writes.put(Keys.numbered(Keys.ID_EXPIRY, progress.index), row.done());
        ofEntry.clear();
        nextExpiry = Math.min(nextExpiry, expiry.applyAsLong(progress.logTime));
    }

    /** The window may have changed. */
    void policyChanged() {
        nextExpiry = 0;
    }

    long nextExpiry() {
        return nextExpiry;
    }

    /** Removes expired ids: those of a few entries, and more until a budget of ids is used up. */
    void sweep(long idsMax) {
        if (progress.logTime < nextExpiry) {
            return;
        }
        try (Cursor entries = entries()) {
            for (long i = 0, ids = 0; i < SWEEP_PER_ENTRY || ids < idsMax; i++) {
                if (!entries.next()) {
                    hasRows = false;
                    nextExpiry = Long.MAX_VALUE;
                    return;
                }
                RowReader row = new RowReader(entries.value());
                nextExpiry = expiry.applyAsLong(row.number());
                if (progress.logTime < nextExpiry) {
                    return;
                }
                ids += forget(Keys.number(entries.key()), row);
                writes.remove(entries.key());
            }
        }
    }

    private Cursor entries() {
        return writes.ascending(Keys.numbered(Keys.ID_EXPIRY, progress.idsForgottenBelow), Keys.end(Keys.ID_EXPIRY));
    }

    private int forget(long index, RowReader ids) {
        int count = ids.count();
        for (int i = 0; i < count; i++) {
            byte[] key = Keys.messageId(ids.text(), ids.bytes());
            byte[] row = writes.get(key);
            // The id may have been used again after it expired; then a later entry removes it.
            if (row != null && new RowReader(row).number() == index) {
                writes.remove(key);
            }
        }
        progress.idsForgottenBelow = index + 1;
        return count;
    }
}
