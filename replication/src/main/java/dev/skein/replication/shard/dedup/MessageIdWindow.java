package dev.skein.replication.shard.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.replication.store.ShardStore;
import dev.skein.wire.Authors;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import org.jspecify.annotations.Nullable;

/**
 * Makes publishes idempotent by message id, per channel, within the namespace's window of log time. Whether an id is still
 * remembered follows from its time and the present window; rows are removed later, some entries' ids at a time, and what is
 * removed doesn't come back when the window grows. New ids go to {@link IdBlocks}, and
 * below feature level 7 to {@link LegacyIdRows}.
 */
public final class MessageIdWindow {

    /** So many entries share the cost of opening a cursor. The leader's cleanup takes what they leave. */
    private static final int ENTRIES_PER_BLOCK_SWEEP = 8;

    private static final MemoryBudget MEMORY = MemoryBudget.partOfHeap(8);

    private final IdBlocks blocks;
    private final LegacyIdRows rows;
    private final Progress progress;

    public MessageIdWindow(ShardStore store, PendingWrites writes, Progress progress) {
        this.blocks = new IdBlocks(store, writes, MEMORY);
        this.progress = progress;
        this.rows = new LegacyIdRows(writes, progress, this::expiry);
    }

    /** A message's id, by a reader of the section; empty when it has none or none is remembered. */
    public ByteString idOf(SectionView section, int ordinal, WireReader reader) {
        return window() == 0 ? ByteString.EMPTY : MessageFields.messageId(section, ordinal, reader);
    }

    /** An id that a user chose is stored with its author, so that it cannot make another's message a duplicate. */
    public ByteString storedId(SectionView section, int ordinal, ByteString id, WireReader reader) {
        if (id.isEmpty()
                || !progress.hasLevel(FeatureLevel.IDENTITY)
                || !MessageFields.hasIdByUser(section, ordinal, reader)) {
            return id;
        }
        byte[] hash = Hashing.sha256()
                .newHasher()
                .putInt(id.size())
                .putBytes(id.asReadOnlyByteBuffer())
                .putString(Authors.user(MessageFields.decode(section.message(ordinal))), UTF_8)
                .hash()
                .asBytes();
        // No id that a publisher can send begins like this, because it is not UTF-8.
        hash[0] = -1;
        return ByteString.copyFrom(hash);
    }

    /** Looks under both ids: a user's original has the plain one if it is from before level 8. */
    public @Nullable Receipt find(ChannelKey channel, ByteString id, ByteString storedId) {
        Receipt original = find(channel, storedId);
        return original != null || storedId.equals(id) ? original : find(channel, id);
    }

    /** The original's receipt, marked as a duplicate; null when the id is new, empty or forgotten. */
    public @Nullable Receipt find(ChannelKey channel, ByteString id) {
        if (id.isEmpty() || window() == 0) {
            return null;
        }
        IdBlocks.Original original = blocks.find(Keys.spilledId(channel, id));
        if (original != null) {
            return duplicate(original.serial(), original.shardSerial(), original.timeMillis());
        }
        LegacyIdRows.Original row = rows.find(channel, id);
        return row == null ? null : duplicate(row.serial(), row.shardSerial(), row.timeMillis());
    }

    private @Nullable Receipt duplicate(long serial, long shardSerial, long time) {
        return isExpired(time)
                ? null
                : Receipt.newBuilder()
                        .setEpoch(progress.epoch())
                        .setSerial(serial)
                        .setShardSerial(shardSerial)
                        .setTimeMs(time)
                        .setDuplicate(true)
                        .build();
    }

    /** The message that was just given a serial. */
    public void remember(ChannelKey channel, ByteString id, long serial) {
        remember(channel, id, serial, progress.shardSerial, progress.logTime);
    }

    /** Whether the id of a message of this log time is within the window. */
    public boolean covers(long timeMillis) {
        return window() != 0 && !isExpired(timeMillis);
    }

    /** A message of the present entry that may be older than it, as a restored one is. */
    public void remember(ChannelKey channel, ByteString id, long serial, long shardSerial, long timeMillis) {
        if (progress.hasLevel(FeatureLevel.COMBINED)) {
            byte[] key = Keys.spilledId(channel, id);
            blocks.add(new IdBlocks.Original(new ByteRange(key, 0, key.length), serial, shardSerial, timeMillis));
        } else {
            rows.remember(channel, id, new LegacyIdRows.Original(serial, shardSerial, timeMillis));
        }
    }

    /** Takes an id from a backup, unless a restored message has brought it or it has left the window. */
    public void restore(RememberedId id) {
        ChannelKey channel = ChannelKey.of(id.getChannel());
        if (covers(id.getTimeMs()) && find(channel, id.getId()) == null) {
            remember(channel, id.getId(), id.getSerial(), progress.shardSerial, id.getTimeMs());
            progress.digest.add(id.getSerial());
        }
    }

    /** Notes when the entry's ids expire. */
    public void endEntry() {
        blocks.closeBlock();
        rows.endEntry();
    }

    /** The window may have changed. */
    public void policyChanged() {
        rows.policyChanged();
    }

    /** No id expires before this log time. */
    public long nextExpiry() {
        return Math.min(rows.nextExpiry(), expiry(blocks.oldestMillis()));
    }

    /** Removes expired ids: those of a few entries, and more until a budget of ids is used up. */
    public void sweep(long idsMax) {
        if (idsMax > 0 || progress.index % ENTRIES_PER_BLOCK_SWEEP == 0) {
            blocks.sweep(idsMax, this::isExpired);
        }
        rows.sweep(idsMax);
    }

    private long window() {
        return progress.policy.getDedupWindowMs();
    }

    private boolean isExpired(long time) {
        return progress.logTime >= expiry(time);
    }

    private long expiry(long time) {
        return window() > Long.MAX_VALUE - time ? Long.MAX_VALUE : time + window();
    }
}
