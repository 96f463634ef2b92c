package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import dev.skein.wire.ByteRange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes a row's value: numbers of 7 bits a byte, low bits first; bytes with their length before them. */
public class RowWriter {

    private static final int BYTES = 64;
    private static final int NUMBER_BYTES_MAX = 10;

    private byte[] bytes;
    private int size;

    public RowWriter() {
        this(BYTES);
    }

    /** For a row of about so many bytes. */
    public RowWriter(int bytes) {
        this.bytes = new byte[bytes];
    }

    public RowWriter number(long value) {
        if (value >>> 7 != 0 || size == bytes.length) {
            return longNumber(value);
        }
        bytes[size++] = (byte) value;
        return this;
    }

    private RowWriter longNumber(long value) {
        reserve(NUMBER_BYTES_MAX);
        byte[] to = bytes;
        int at = size;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            to[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[at] = (byte) rest;
        size = at + 1;
        return this;
    }

    /** Always 8 bytes: for digests and epochs, which are large anyway. */
    public RowWriter fixed(long value) {
        return fixed((int) (value >>> Integer.SIZE)).fixed((int) value);
    }

    /** Always 4 bytes: for checksums. */
    public RowWriter fixed(int value) {
        reserve(Integer.BYTES);
        for (int shift = 24; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** A number that may be negative. */
    public RowWriter signed(long value) {
        return number(value << 1 ^ value >> 63);
    }

    public RowWriter bytes(ByteString value) {
        number(value.size());
        reserve(value.size());
        value.copyTo(bytes, size);
        size += value.size();
        return this;
    }

    public RowWriter text(String value) {
        return bytes(ByteString.copyFrom(value, StandardCharsets.UTF_8));
    }

    /** A part of an array, with its length before it. */
    public RowWriter bytes(byte[] value, int from, int length) {
        return number(length).raw(value, from, length);
    }

    public RowWriter bytes(ByteRange value) {
        return bytes(value.array(), value.from(), value.size());
    }

    /** A part of an array, without its length. */
    public RowWriter raw(byte[] value, int from, int length) {
        reserve(length);
        System.arraycopy(value, from, bytes, size, length);
        size += length;
        return this;
    }

    /** Begins another row, over the last one unless that has taken more memory than so many bytes. */
    public void clear(int keptBytesMax) {
        if (bytes.length > keptBytesMax) {
            bytes = new byte[BYTES];
        }
        size = 0;
    }

    /** Begins with the {@link #size} bytes written so far, which stay as they are until {@link #clear}. */
    public byte[] bytes() {
        return bytes;
    }

    public int size() {
        return size;
    }

    public byte[] done() {
        return Arrays.copyOf(bytes, size);
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            grow(more);
        }
    }

    private void grow(int more) {
        bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
}
