package dev.skein.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A channel's full name as UTF-8, where it lies, with its checksum: what a channel is found by on a message's way, so that nobody decodes, encodes or hashes
 * the name again. Immutable. One that is taken from a section keeps all of that section's array alive.
 */
public final class ChannelKey implements Comparable<ChannelKey> {

    private final byte[] array;
    private final int from;
    private final int to;
    private final boolean plain;
    private final int checksum;

    private ChannelKey(byte[] array, int from, int to) {
        this.array = array;
        this.from = from;
        this.to = to;
        this.plain = isPlain(array, from, to);
        this.checksum = ChannelHash.checksum(array, from, to);
    }

    /** The key of {@code namespace:name}. */
    public static ChannelKey of(String fullName) {
        byte[] utf8 = fullName.getBytes(StandardCharsets.UTF_8);
        return new ChannelKey(utf8, 0, utf8.length);
    }

    /** The key of a name where it lies. */
    public static ChannelKey of(ByteRange name) {
        return of(name.array(), name.from(), name.to());
    }

    /** Bytes that are no UTF-8 count as the text that they decode to: one text has one key. */
    static ChannelKey of(byte[] array, int from, int to) {
        ChannelKey key = new ChannelKey(array, from, to);
        return key.plain ? key : of(key.toString());
    }

    /** Bytes of the name. */
    public int size() {
        return to - from;
    }

    /** Copies the name into an array. */
    public void copyTo(byte[] target, int at) {
        System.arraycopy(array, from, target, at, size());
    }

    /** CRC32C of the name. */
    public int checksum() {
        return checksum;
    }

    /** Whether the name is all printable ASCII, as most are. */
    public boolean isPlain() {
        return plain;
    }

    /** Whether a part of an array, from inclusive to exclusive, is this name. */
    public boolean isAt(byte[] other, int otherFrom, int otherTo) {
        return otherTo - otherFrom == size() && startsWith(other, otherFrom, otherTo);
    }

    /** Whether the name begins with a part of an array, from inclusive to exclusive. */
    public boolean startsWith(byte[] other, int otherFrom, int otherTo) {
        int length = otherTo - otherFrom;
        return length <= size() && Arrays.equals(array, from, from + length, other, otherFrom, otherTo);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChannelKey key && isAt(key.array, key.from, key.to);
    }

    @Override
    public int hashCode() {
        return checksum;
    }

    /** By bytes; lets a hash map cope with names that were chosen to collide. */
    @Override
    public int compareTo(ChannelKey other) {
        return Arrays.compareUnsigned(array, from, to, other.array, other.from, other.to);
    }

    /** The name. */
    @Override
    public String toString() {
        return new String(array, from, size(), StandardCharsets.UTF_8);
    }

    private static boolean isPlain(byte[] array, int from, int to) {
        int outside = 0;
        for (int i = from; i < to; i++) {
            outside |= (array[i] - ' ') | ('~' - array[i]);
        }
        return outside >= 0;
    }
}
