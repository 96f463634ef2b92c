package dev.skein.replication.shard.dedup;

import java.util.BitSet;

/**
 * Where a producer's sections start, of those that came since it is in memory: their rows are then found and removed without reading the store. Sections follow each
 * other, so each ends where the next one starts. One bit for each remembered sequence, about 1 KiB. Owned by the apply thread.
 */
final class SectionStarts {

    static final long UNKNOWN = -1;

    private BitSet starts = new BitSet();

    /** The sequence of bit 0. */
    private long base;

    /** The next section's first sequence. */
    void add(long start) {
        if (starts.isEmpty()) {
            base = start;
        }
        starts.set(bit(start));
    }

    /** Where the section with a sequence starts, or {@link #UNKNOWN}. */
    long startOf(long sequence) {
        return covers(sequence) ? sequence(starts.previousSetBit(bit(sequence))) : UNKNOWN;
    }

    /** Where the section after the one with a sequence starts, or {@link #UNKNOWN}. */
    long startAfter(long sequence) {
        return covers(sequence) ? sequence(starts.nextSetBit(bit(sequence) + 1)) : UNKNOWN;
    }

    /** Forgets the sections that start below a sequence. */
    void removeBelow(long sequence) {
        if (covers(sequence)) {
            starts = starts.get(bit(sequence), Math.max(bit(sequence), starts.length()));
            base = sequence;
        }
    }

    private boolean covers(long sequence) {
        return !starts.isEmpty() && sequence >= base;
    }

    private int bit(long sequence) {
        return Math.toIntExact(sequence - base);
    }

    private long sequence(int bit) {
        return bit < 0 ? UNKNOWN : base + bit;
    }
}
