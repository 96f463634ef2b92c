package dev.skein.replication.store;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Small rows in one array, found by their keys. There is no object per row, so a lookup touches two cache lines and the
 * garbage collector has nothing to trace. A row is known by its offset. Guarded by its owner.
 *
 * <pre>
 * u8 flags, u16 key length, u16 capacity, u16 value length, u48 version, key, value and spare capacity
 * </pre>
 */
final class FlatRows {

    static final int ABSENT = 0;
    static final int FIRST = 1;

    /** Of a key and its value together. */
    static final int ROW_BYTES_MAX = 16 << 10;

    /** The flag of a row that was neither removed nor moved. The other flags are the owner's. */
    static final int LIVE = 1;

    private static final int KEY_LENGTH = 1;
    private static final int CAPACITY = 3;
    private static final int VALUE_LENGTH = 5;
    private static final int VERSION = 7;
    private static final int HEADER_BYTES = 13;

    /** Lets counters grow without moving their row. */
    private static final int SPARE_BYTES = 4;

    private static final AtomicInteger LAYOUTS = new AtomicInteger();

    private final long seed = ThreadLocalRandom.current().nextLong();
    private HashSlots slots = new HashSlots();
    private byte[] bytes = new byte[FIRST];
    private int end = FIRST;
    private int deadBytes;

    /**
     * Changes whenever the rows move, and differs between tables. Until then no offset is used for a second row. It is
     * 0 until an address needs it: every view has a table, and numbering those would soon wrap the counter.
     */
    private int layout;

    /** Of the copies at the end that lookups do not find yet. */
    private int unindexedBytes;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    int find(byte[] key) {
        return find(key, HashSlots.hash(seed, key, 0, key.length));
    }

    private int find(byte[] key, int hash) {
        for (int slot = slots.first(hash); slot != HashSlots.ABSENT; slot = slots.next(hash, slot)) {
            int row = slots.number(slot);
            if (hasKey(row, key)) {
                return row;
            }
        }
        return ABSENT;
    }

    private boolean hasKey(int row, byte[] key) {
        return Arrays.equals(bytes, row + HEADER_BYTES, valueAt(row), key, 0, key.length);
    }

    /**
     * Returns the row. One that has outgrown its place moves to the end, without the owner's flags.
     *
     * @param found the result of {@link #find}
     */
    int put(int found, byte[] key, byte[] value, long version) {
        int row = found;
        if (row != ABSENT && !canHold(row, value.length)) {
            remove(row);
            row = ABSENT;
        }
        if (row == ABSENT) {
            row = add(key, value.length + value.length / 4 + SPARE_BYTES);
        }
        overwrite(row, value, 0, value.length, version);
        return row;
    }

    boolean canHold(int row, int valueLength) {
        return valueLength <= u16(row + CAPACITY);
    }

    /** The row must be able to hold the value. */
    void overwrite(int row, byte[] source, int from, int length, long version) {
        setU16(row + VALUE_LENGTH, length);
        setU16(row + VERSION, version >>> 32);
        setU16(row + VERSION + 2, version >>> 16);
        setU16(row + VERSION + 4, version);
        System.arraycopy(source, from, bytes, valueAt(row), length);
    }

    /** Passes on a row's value without a copy, and its address. */
    void read(int row, int ordinal, HeadConsumer consumer) {
        while (layout == 0) {
            layout = LAYOUTS.incrementAndGet();
        }
        int from = valueAt(row);
        consumer.accept(ordinal, bytes, from, from + u16(row + VALUE_LENGTH), (long) layout << Integer.SIZE | row);
    }

    /** The row that was read at an address, which may be dead by now; {@link #ABSENT} if the rows have moved. */
    int at(long address) {
        return (int) (address >>> Integer.SIZE) == layout ? (int) address : ABSENT;
    }

    /**
     * Appends a row of another table. Most copies are never looked up, so only {@link #scan} sees it at once. Any other
     * use of this table must follow {@link #indexCopies}.
     */
    void appendCopy(FlatRows source, int row) {
        int length = source.after(row) - row;
        int copy = allocate(length);
        System.arraycopy(source.bytes, row, bytes, copy, length);
        unindexedBytes += length;
    }

    void indexCopies() {
        for (int row = end - unindexedBytes; row < end; row = after(row)) {
            slots.add(hash(row), row);
        }
        unindexedBytes = 0;
    }

    /** Finds several rows, with their cache misses overlapped. */
    int[] find(List<byte[]> keys) {
        int[] hashes = new int[keys.size()];
        int[] found = new int[hashes.length];
        for (int i = 0; i < hashes.length; i++) {
            hashes[i] = HashSlots.hash(seed, keys.get(i), 0, keys.get(i).length);
        }
        slots.prefetch(hashes);
        for (int i = 0; i < found.length; i++) {
            int slot = slots.first(hashes[i]);
            found[i] = slot == HashSlots.ABSENT ? ABSENT : slots.number(slot);
        }
        prefetch(found, 0, found.length);
        for (int i = 0; i < found.length; i++) {
            if (found[i] != ABSENT && !hasKey(found[i], keys.get(i))) {
                found[i] = find(keys.get(i), hashes[i]);
            }
        }
        return found;
    }

    /** Brings rows into the processor's cache. Most of them reach into a second cache line. */
    void prefetch(int[] rows, int from, int to) {
        int sum = 0;
        for (int i = from; i < to; i++) {
            sum += bytes[rows[i]] + bytes[Math.min(end - 1, rows[i] + 4 * HEADER_BYTES)];
        }
        fetched = sum;
    }

    void remove(int row) {
        slots.remove(hash(row), row);
        bytes[row] = 0;
        deadBytes += after(row) - row;
    }

    byte[] key(int row) {
        return Arrays.copyOfRange(bytes, row + HEADER_BYTES, valueAt(row));
    }

    /** Adds a row to a journal without a copy in between. */
    void copyTo(int row, HeadJournal journal) {
        journal.add(bytes, row + HEADER_BYTES, u16(row + KEY_LENGTH), u16(row + VALUE_LENGTH));
    }

    byte[] value(int row) {
        return Arrays.copyOfRange(bytes, valueAt(row), valueAt(row) + u16(row + VALUE_LENGTH));
    }

    long version(int row) {
        return (long) u16(row + VERSION) << 32 | (long) u16(row + VERSION + 2) << 16 | u16(row + VERSION + 4);
    }

    boolean has(int row, int flag) {
        return (bytes[row] & flag) != 0;
    }

    /** Replaces the flags of a live row. */
    void setFlags(int row, int flags) {
        bytes[row] = (byte) (flags | LIVE);
    }

    /** The next row, live or not, or {@link #end}. */
    int after(int row) {
        return valueAt(row) + u16(row + CAPACITY);
    }

    int end() {
        return end;
    }

    int size() {
        return slots.size();
    }

    /** Some live row; there must be one. */
    int random() {
        return slots.anyNumber(ThreadLocalRandom.current().nextInt());
    }

    /** Without dead rows and spare capacity, which add at most half as much again. */
    long bytes() {
        return slots.bytes() + end - deadBytes;
    }

    /** Frees the dead rows once there are many, which changes all offsets. Returns the new value of one offset. */
    int compact(int offset) {
        if (deadBytes <= end / 6) {
            return offset;
        }
        layout = 0;
        slots = new HashSlots();
        int moved = FIRST;
        int to = FIRST;
        for (int row = FIRST; row < end; ) {
            int length = after(row) - row;
            if (has(row, LIVE)) {
                System.arraycopy(bytes, row, bytes, to, length);
                slots.add(hash(to), to);
                to += length;
            }
            moved = row < offset ? to : moved;
            row += length;
        }
        end = to;
        deadBytes = 0;
        if (bytes.length > end + end / 2) {
            bytes = Arrays.copyOf(bytes, end + end / 4);
        }
        return moved;
    }

    /** Walks a copy of the live rows of two tables, as far as they are not later than a version. */
    static Cursor scan(FlatRows one, FlatRows other, long version) {
        FlatRows copy = new FlatRows();
        copy.end = one.end + other.end - FIRST;
        copy.bytes = Arrays.copyOf(one.bytes, copy.end);
        System.arraycopy(other.bytes, FIRST, copy.bytes, one.end, other.end - FIRST);
        return copy.new Scan(version);
    }

    private int allocate(int length) {
        end += length;
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, end + end / 4);
        }
        return end - length;
    }

    private int add(byte[] key, int capacity) {
        int row = allocate(HEADER_BYTES + key.length + capacity);
        setFlags(row, 0);
        setU16(row + KEY_LENGTH, key.length);
        setU16(row + CAPACITY, capacity);
        System.arraycopy(key, 0, bytes, row + HEADER_BYTES, key.length);
        slots.add(hash(row), row);
        return row;
    }

    private int hash(int row) {
        return HashSlots.hash(seed, bytes, row + HEADER_BYTES, valueAt(row));
    }

    private int valueAt(int row) {
        return row + HEADER_BYTES + u16(row + KEY_LENGTH);
    }

    private int u16(int at) {
        return (bytes[at] & 0xFF) << 8 | (bytes[at + 1] & 0xFF);
    }

    private void setU16(int at, long value) {
        bytes[at] = (byte) (value >>> 8);
        bytes[at + 1] = (byte) value;
    }

    private final class Scan implements Cursor {
        private final long versionMax;
        private int row;
        private int next = FIRST;

        Scan(long versionMax) {
            this.versionMax = versionMax;
        }

        @Override
        public boolean next() {
            while (next < end) {
                row = next;
                next = after(row);
                if (has(row, LIVE) && version(row) <= versionMax) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public byte[] key() {
            return FlatRows.this.key(row);
        }

        @Override
        public byte[] value() {
            return FlatRows.this.value(row);
        }

        @Override
        public void close() {}
    }
}
