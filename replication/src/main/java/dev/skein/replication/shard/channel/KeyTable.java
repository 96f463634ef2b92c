package dev.skein.replication.shard.channel;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The latest message of each key and channel. It stores 128 bits of a key's SHA-256, never the key, which must be
 * erasable. The caller marks the head as changed. Owned by the apply thread.
 */
public record KeyTable(PendingWrites writes, Progress progress) {

    private static final int HASH_BYTES = 16;

    /** A message and its Raft entry. */
    record Latest(long serial, long index) {}

    /** Makes a message of the present entry the latest of its key, and returns the one before it. */
    @Nullable
    Latest put(ChannelHead head, ByteString key, long serial) {
        byte[] hash =
                Arrays.copyOf(Hashing.sha256().hashBytes(key.toByteArray()).asBytes(), HASH_BYTES);
        byte[] latestKey = Keys.ofChannel(Keys.LATEST, head.key(), hash);
        byte[] row = writes.get(latestKey);
        writes.put(
                latestKey, new RowWriter().number(serial).number(progress.index).done());
        writes.put(Keys.ofChannel(Keys.KEYED, head.key(), serial), hash);
        if (row == null) {
            head.marks = head.marks.plusKeys(1);
            return null;
        }
        RowReader reader = new RowReader(row);
        Latest before = new Latest(reader.number(), reader.number());
        writes.remove(Keys.ofChannel(Keys.KEYED, head.key(), before.serial()));
        return before;
    }

    /** Forgets the keys whose latest message is in a run, as far as it lies within a range. */
    void forget(ChannelHead head, Run run, long first, long last) {
        long end = run.slices().isEmpty() ? 0 : Math.min(last, run.lastSerial());
        for (long serial = Math.max(first, run.firstSerial()); serial <= end && head.marks.keys() > 0; serial++) {
            byte[] keyed = Keys.ofChannel(Keys.KEYED, head.key(), serial);
            byte[] hash = writes.get(keyed);
            if (hash != null) {
                writes.remove(keyed);
                writes.remove(Keys.ofChannel(Keys.LATEST, head.key(), hash));
                head.marks = head.marks.plusKeys(-1);
            }
        }
    }

    /** The key of the {@link Keys#KEYED} row that belongs to a row of {@link Keys#LATEST}. */
    public static byte[] keyedKey(byte[] latestKey, byte[] latestRow) {
        byte[] head = Arrays.copyOf(latestKey, latestKey.length - HASH_BYTES);
        return Keys.ofChannel(Keys.KEYED, head, new RowReader(latestRow).number());
    }

    /** The value of that row. */
    public static byte[] keyedRow(byte[] latestKey) {
        return Arrays.copyOfRange(latestKey, latestKey.length - HASH_BYTES, latestKey.length);
    }
}
