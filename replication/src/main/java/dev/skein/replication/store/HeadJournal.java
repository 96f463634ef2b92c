package dev.skein.replication.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored record of the heads whose newest value is only in memory. Thousands of changes share one row, which costs
 * RocksDB far less than a row for each. Rows are numbered, and any suffix of them can be replayed. Guarded by its owner.
 *
 * <pre>
 * per change: u16 key length, key, i16 value length, value; a length of -1 means that the head's own row is current
 * </pre>
 */
final class HeadJournal {

    private static final int ROW_BYTES = 64 << 10;
    private static final int RELEASED = -1;

    private final List<byte[]> unwritten = new ArrayList<>();
    private byte[] open = {};
    private int size;
    private long first;
    private long next;
    private long lapStart;
    private long obsoleteBelow;

    /** Passes on every change, oldest first, with null for a released head. Returns whether there is a journal. */
    boolean replay(StoreReader store, BiConsumer<byte[], byte @Nullable []> change) {
        try (Cursor rows = store.ascending(key(0), key(Long.MAX_VALUE))) {
            while (rows.next()) {
                long number = ByteBuffer.wrap(rows.key()).getLong(1);
                first = next == 0 ? number : first;
                next = number + 1;
                for (ByteBuffer row = ByteBuffer.wrap(rows.value()); row.hasRemaining(); ) {
                    byte[] key = take(row, row.getShort());
                    int length = row.getShort();
                    change.accept(key, length == RELEASED ? null : take(row, length));
                }
            }
        }
        lapStart = next;
        return next > 0;
    }

    /** Notes a head whose key and value follow each other in an array. */
    void add(byte[] source, int keyAt, int keyLength, int valueLength) {
        append(keyLength, source, keyAt);
        append(valueLength, source, keyAt + keyLength);
        if (size >= ROW_BYTES) {
            closeRow();
        }
    }

    /** Notes that a head has left memory. */
    void release(byte[] key) {
        add(key, 0, key.length, RELEASED);
    }

    /** Every head that needs the journal has been added since the last call, so the rows before that call can go. */
    void endLap() {
        obsoleteBelow = lapStart;
        lapStart = next + unwritten.size();
    }

    /** Writes the new rows, and removes up to twice as many obsolete ones. */
    void write(BiConsumer<byte[], byte @Nullable []> change) {
        if (size > 0) {
            closeRow();
        }
        unwritten.forEach(row -> change.accept(key(next++), row));
        for (int i = 0; i <= 2 * unwritten.size() && first < obsoleteBelow; i++) {
            change.accept(key(first++), null);
        }
        unwritten.clear();
        open = new byte[0];
    }

    private void append(int length, byte[] source, int from) {
        int end = size + Short.BYTES + Math.max(0, length);
        if (end > open.length) {
            open = Arrays.copyOf(open, 2 * end);
        }
        open[size] = (byte) (length >> 8);
        open[size + 1] = (byte) length;
        System.arraycopy(source, from, open, size + Short.BYTES, Math.max(0, length));
        size = end;
    }

    private void closeRow() {
        unwritten.add(Arrays.copyOf(open, size));
        size = 0;
    }

    private static byte[] take(ByteBuffer row, int length) {
        byte[] bytes = new byte[length];
        row.get(bytes);
        return bytes;
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(ShardStore.HEAD_JOURNAL)
                .putLong(number)
                .array();
    }
}
