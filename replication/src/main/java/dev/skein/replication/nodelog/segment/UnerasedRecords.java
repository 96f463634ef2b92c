package dev.skein.replication.nodelog.segment;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Where a segment may have dead records whose payload is not erased yet. For each block of 64 KiB it keeps the offset
 * of the first such record, so that erasing a few records does not read the whole segment. That takes at most 4 KiB for
 * a segment of 64 MiB. Thread-safe.
 */
public final class UnerasedRecords {

    private static final int BLOCK_BYTES = 64 << 10;
    private static final int[] NONE = new int[0];

    /** By block; 0 where there is none. */
    private int[] firstOffsets = NONE;

    private boolean all;

    /**
     * Frames to examine.
     *
     * @param from offset of a frame
     * @param to the frames that begin below this offset belong to the range
     */
    public record Range(long from, long to) {}

    /** The record whose frame begins at this offset is dead. */
    public synchronized void add(long offset) {
        int block = (int) (offset / BLOCK_BYTES);
        if (block >= firstOffsets.length) {
            firstOffsets = Arrays.copyOf(firstOffsets, Math.max(1, Integer.highestOneBit(block) << 1));
        }
        if (firstOffsets[block] == 0 || offset < firstOffsets[block]) {
            firstOffsets[block] = (int) offset;
        }
    }

    /** Any record may be dead. */
    public synchronized void addAll() {
        all = true;
    }

    public synchronized boolean isEmpty() {
        return !all && firstOffsets.length == 0;
    }

    /** Returns the ranges in ascending order, and forgets them. */
    public synchronized List<Range> take() {
        List<Range> ranges = new ArrayList<>();
        for (int block = 0; block < firstOffsets.length; block++) {
            if (firstOffsets[block] != 0) {
                ranges.add(new Range(firstOffsets[block], (block + 1L) * BLOCK_BYTES));
            }
        }
        List<Range> taken = all ? List.of(new Range(SegmentHeader.BYTES, Long.MAX_VALUE)) : ranges;
        firstOffsets = NONE;
        all = false;
        return taken;
    }
}
