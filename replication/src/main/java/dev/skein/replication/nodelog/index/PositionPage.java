package dev.skein.replication.nodelog.index;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.skein.replication.nodelog.segment.Positions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The positions of {@value #SLOTS} consecutive records of a group: the unit in which the log index is stored and
 * cached. Takes 12 bytes a slot on the heap and about 6 bytes a record on disk. Guarded by its group's monitor.
 */
public final class PositionPage {

    public static final int SLOTS = 512;

    /** Four varints. */
    private static final int SLOT_BYTES_MAX = 2 + 10 + 5 + 10;

    private final long[] positions = new long[SLOTS];
    private final int[] lengths = new int[SLOTS];

    /** Number of indexes that a gap record stands for, 0 for other records. Null until the page holds a gap. */
    private long @Nullable [] gapLengths;

    private int used;

    boolean isEmpty() {
        return used == 0;
    }

    /** 0 when the slot is free. */
    long position(int slot) {
        return positions[slot];
    }

    int frameBytes(int slot) {
        return lengths[slot];
    }

    long gapLength(int slot) {
        return gapLengths == null ? 0 : gapLengths[slot];
    }

    void put(int slot, long position, int frameBytes, long gapLength) {
        used += positions[slot] == 0 ? 1 : 0;
        positions[slot] = position;
        lengths[slot] = frameBytes;
        if (gapLengths == null && gapLength != 0) {
            gapLengths = new long[SLOTS];
        }
        if (gapLengths != null) {
            gapLengths[slot] = gapLength;
        }
    }

    void remove(int slot) {
        put(slot, 0, 0, 0);
        used--;
    }

    /** The first used slot from this one on, or {@link #SLOTS}. */
    int next(int from) {
        int slot = from;
        while (slot < SLOTS && positions[slot] == 0) {
            slot++;
        }
        return slot;
    }

    /** The segments that hold this page's records. */
    int[] segments() {
        return Arrays.stream(positions)
                .filter(position -> position != 0)
                .mapToInt(Positions::segment)
                .distinct()
                .toArray();
    }

    /** For each used slot: slot and position as deltas, frame length, gap length. */
    byte[] encode() {
        byte[] bytes = new byte[used * SLOT_BYTES_MAX];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            int previous = -1;
            for (int slot = next(0); slot < SLOTS; previous = slot, slot = next(slot + 1)) {
                out.writeUInt32NoTag(slot - previous);
                out.writeSInt64NoTag(positions[slot] - (previous < 0 ? 0 : positions[previous]));
                out.writeUInt32NoTag(lengths[slot]);
                out.writeUInt64NoTag(gapLength(slot));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Arrays.copyOf(bytes, out.getTotalBytesWritten());
    }

    static PositionPage decode(byte[] row) throws IOException {
        PositionPage page = new PositionPage();
        CodedInputStream in = CodedInputStream.newInstance(row);
        int slot = -1;
        long position = 0;
        while (!in.isAtEnd()) {
            slot += in.readUInt32();
            position += in.readSInt64();
            if (slot < 0 || slot >= SLOTS || position <= 0) {
                throw new IOException("slot " + slot + " at position " + position + " (expected: a record)");
            }
            page.put(slot, position, in.readUInt32(), in.readUInt64());
        }
        return page;
    }
}
