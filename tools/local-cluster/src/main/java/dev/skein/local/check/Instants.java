package dev.skein.local.check;

import java.util.Arrays;

/** A growing array of moments. */
public final class Instants {

    private long[] nanos = new long[256];
    private int count;

    public void add(long instant) {
        if (count == nanos.length) {
            nanos = Arrays.copyOf(nanos, count * 2);
        }
        nanos[count++] = instant;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Ascending; a copy. */
    public long[] sorted() {
        long[] sorted = Arrays.copyOf(nanos, count);
        Arrays.sort(sorted);
        return sorted;
    }
}
