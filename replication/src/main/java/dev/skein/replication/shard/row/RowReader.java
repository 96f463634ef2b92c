package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import dev.skein.wire.ByteRange;
import java.nio.charset.StandardCharsets;

/** Reads what {@link RowWriter} wrote. A row that ends early is a broken state. */
public final class RowReader {

    private byte[] bytes;
    private int start;
    private int at;
    private int end;

    public RowReader(byte[] bytes) {
        this.bytes = bytes;
        this.end = bytes.length;
    }

    /** Starts at an offset. */
    public RowReader(byte[] bytes, int at) {
        this(bytes);
        if (at < 0 || at > end) {
            throw broken();
        }
        this.at = at;
    }

    /** Continues with a row that is a part of an array. */
    public RowReader moveTo(byte[] array, int from, int to) {
        bytes = array;
        start = from;
        at = from;
        end = to;
        if (from < 0 || from > to) {
            throw broken();
        }
        return this;
    }

    public int position() {
        return at;
    }

    /** Like {@link #bytes}, without a copy. */
    public ByteRange range() {
        int from = skipRange();
        return new ByteRange(bytes, from, at);
    }

    /** Passes a {@link #range}, and returns where its bytes begin. */
    public int skipRange() {
        long length = number();
        if (length < 0 || length > end - at) {
            throw broken();
        }
        at += (int) length;
        return at - (int) length;
    }

    public long number() {
        return at < end && bytes[at] >= 0 ? bytes[at++] : longNumber();
    }

    /** Passes so many numbers without decoding them. */
    public void skipNumbers(int count) {
        int next = at;
        for (int left = count; left > 0; left -= ~bytes[next++] >>> 31) {
            if (next == end) {
                throw broken();
            }
        }
        at = next;
    }

    private long longNumber() {
        byte[] row = bytes;
        int next = at;
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && next < end; shift += 7) {
            byte part = row[next++];
            value |= (long) (part & 0x7F) << shift;
            if (part >= 0) {
                at = next;
                return value;
            }
        }
        at = next;
        throw broken();
    }

    public int count() {
        long value = number();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw broken();
        }
        return (int) value;
    }

    /** A count of things that follow, each of at least so many bytes: more than the row can hold isn't believed. */
    public int count(int bytesEach) {
        int value = count();
        if (value > (end - at) / bytesEach) {
            throw broken();
        }
        return value;
    }

    public long signed() {
        long value = number();
        return value >>> 1 ^ -(value & 1);
    }

    public long fixedLong() {
        return (long) fixedInt() << Integer.SIZE | Integer.toUnsignedLong(fixedInt());
    }

    public int fixedInt() {
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value = value << 8 | take() & 0xFF;
        }
        return value;
    }

    public ByteString bytes() {
        int length = count();
        if (length > end - at) {
            throw broken();
        }
        ByteString value = ByteString.copyFrom(bytes, at, length);
        at += length;
        return value;
    }

    public boolean hasMore() {
        return at < end;
    }

    public String text() {
        int length = count(1);
        String value = new String(bytes, at, length, StandardCharsets.UTF_8);
        at += length;
        return value;
    }

    private byte take() {
        if (at == end) {
            throw broken();
        }
        return bytes[at++];
    }

    public StateBrokenException broken() {
        return new StateBrokenException(
                "row of " + (end - start) + " bytes ends early or holds a bad number at " + (at - start));
    }
}
