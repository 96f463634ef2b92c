package dev.skein.replication.store;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows that wait to be stored, in a few arrays that serve one gathering after the other. As objects of their own they would live for seconds: long enough to be
 * copied by several young collections, and then to fill the old generation until a full collection stops the node.
 *
 * <p>Rows are numbered as they come, and found by a hash table of their numbers (open addressing, linear probing). Guarded by its owner.
 */
final class GatheredRows implements StoreChanges {

    static final int ABSENT = -1;

    /** What a row takes besides its bytes, about. */
    static final int ROW_BYTES = 40;

    private static final int ROWS_MIN = 16;

    /** In place of a value's length. */
    private static final int NO_VALUE = -1;

    // A row's fields. Its value follows its key.
    private static final int KEY_FROM = 0;
    private static final int KEY_TO = 1;
    private static final int VALUE_LENGTH = 2;
    private static final int HASH = 3;
    private static final int FIELDS = 4;

    /** Clients choose parts of keys, and must not know which of them collide. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private byte[] bytes = {};
    private int[] fields = new int[ROWS_MIN * FIELDS];
    private @Nullable ChangingRow[] changing = new ChangingRow[ROWS_MIN];

    /** A row's number and one; 0 when free. At most half full. */
    private int[] slots = new int[2 * ROWS_MIN];

    private int rows;
    private int end;

    /** Takes the place of what was gathered for the key; null stands for a removal. */
    void put(byte[] key, byte @Nullable [] value) {
        add(key, value, null);
    }

    /** The same of a row that is asked for its value when that is wanted. */
    void put(ChangingRow row) {
        add(row.key(), null, row);
    }

    /** The number of the row with a key, or {@link #ABSENT}. */
    int find(byte[] key) {
        return slots[slot(key, hash(key))] - 1;
    }

    /** Of the row with a number; null when it is to be removed. */
    byte @Nullable [] value(int row) {
        ChangingRow asked = changing[row];
        if (asked != null) {
            return asked.value();
        }
        int from = field(row, KEY_TO);
        int length = field(row, VALUE_LENGTH);
        return length == NO_VALUE ? null : Arrays.copyOfRange(bytes, from, from + length);
    }

    int size() {
        return rows;
    }

    /** Of memory in use: with values that were replaced, without those of changing rows. */
    long bytes() {
        return end + (long) rows * ROW_BYTES;
    }

    /** In the order of keys: RocksDB then finds each row's place beside the one before. */
    @Override
    public void forEach(BiConsumer<byte[], byte @Nullable []> change) {
        Integer[] order = new Integer[rows];
        Arrays.setAll(order, row -> row);
        Arrays.sort(order, (one, other) -> compare(one, bytes, field(other, KEY_FROM), field(other, KEY_TO)));
        for (int row : order) {
            change.accept(Arrays.copyOfRange(bytes, field(row, KEY_FROM), field(row, KEY_TO)), value(row));
        }
    }

    /** Forgets all rows, and gives memory back of which they took less than an eighth. */
    void clear() {
        if (end < bytes.length / 8) {
            bytes = new byte[2 * end];
        }
        int room = Math.max(ROWS_MIN, 2 * Integer.highestOneBit(rows));
        Arrays.fill(changing, 0, rows, null);
        rows = 0;
        end = 0;
        if (room <= changing.length / 8) {
            resize(room);
        } else {
            Arrays.fill(slots, 0);
        }
    }

    private void add(byte[] key, byte @Nullable [] value, @Nullable ChangingRow asked) {
        if (rows == changing.length) {
            resize(2 * rows);
        }
        int hash = hash(key);
        int slot = slot(key, hash);
        if (slots[slot] == 0) {
            slots[slot] = ++rows;
        }
        int row = slots[slot] - 1;
        changing[row] = asked;
        fields[row * FIELDS + HASH] = hash;
        fields[row * FIELDS + KEY_FROM] = end;
        append(key);
        fields[row * FIELDS + KEY_TO] = end;
        fields[row * FIELDS + VALUE_LENGTH] = value == null ? NO_VALUE : value.length;
        if (value != null) {
            append(value);
        }
    }

    private void append(byte[] more) {
        if (more.length > bytes.length - end) {
            bytes = Arrays.copyOf(bytes, Math.addExact(end, Math.max(more.length, end / 2)));
        }
        System.arraycopy(more, 0, bytes, end, more.length);
        end += more.length;
    }

    /** @param room for so many rows, a power of two */
    private void resize(int room) {
        fields = Arrays.copyOf(fields, room * FIELDS);
        changing = Arrays.copyOf(changing, room);
        slots = new int[2 * room];
        for (int row = 0; row < rows; row++) {
            int slot = wrap(field(row, HASH));
            while (slots[slot] != 0) {
                slot = wrap(slot + 1);
            }
            slots[slot] = row + 1;
        }
    }

    /** Where a key's row is, or the free slot that it would get. */
    private int slot(byte[] key, int hash) {
        int slot = wrap(hash);
        while (slots[slot] != 0 && !isOf(slots[slot] - 1, key, hash)) {
            slot = wrap(slot + 1);
        }
        return slot;
    }

    private boolean isOf(int row, byte[] key, int hash) {
        return field(row, HASH) == hash && compare(row, key, 0, key.length) == 0;
    }

    private int compare(int row, byte[] key, int from, int to) {
        return Arrays.compareUnsigned(bytes, field(row, KEY_FROM), field(row, KEY_TO), key, from, to);
    }

    private int wrap(int slot) {
        return slot & slots.length - 1;
    }

    private int field(int row, int field) {
        return fields[row * FIELDS + field];
    }

    private int hash(byte[] key) {
        long hash = seed;
        for (byte each : key) {
            hash = Long.rotateLeft((hash ^ each) * 0x9E3779B97F4A7C15L, Integer.SIZE);
        }
        return (int) hash;
    }
}
