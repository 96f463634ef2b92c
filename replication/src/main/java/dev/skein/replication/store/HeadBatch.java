package dev.skein.replication.store;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The new rows of some heads, in one array. Each comes with the address at which it was read, so that the {@link
 * HeadCache} writes it without a second lookup. The cache recognizes an outdated address. Used by one thread.
 */
public final class HeadBatch {

    /** The address of a head that was not read from the cache. */
    public static final long NO_ADDRESS = 0;

    private static final int USUAL_ROW_BYTES = 24;

    final byte[][] keys;
    final long[] addresses;

    /** Row {@code i} is between offsets {@code i} and {@code i + 1} of the values. */
    final int[] offsets;

    byte[] values;
    int size;

    public HeadBatch(int headsMax) {
        keys = new byte[headsMax][];
        addresses = new long[headsMax];
        offsets = new int[headsMax + 1];
        values = new byte[headsMax * USUAL_ROW_BYTES];
    }

    /** Copies a row from the start of a buffer. */
    public void add(byte[] key, long address, byte[] buffer, int length) {
        int end = offsets[size] + length;
        if (end > values.length) {
            values = Arrays.copyOf(values, Math.max(end, 2 * values.length));
        }
        System.arraycopy(buffer, 0, values, offsets[size], length);
        keys[size] = key;
        addresses[size] = address;
        offsets[++size] = end;
    }

    /** Passes on each key with a copy of its row. */
    public void forEach(BiConsumer<byte[], byte @Nullable []> change) {
        for (int i = 0; i < size; i++) {
            change.accept(keys[i], value(i));
        }
    }

    byte[] value(int ordinal) {
        return Arrays.copyOfRange(values, offsets[ordinal], offsets[ordinal + 1]);
    }
}
