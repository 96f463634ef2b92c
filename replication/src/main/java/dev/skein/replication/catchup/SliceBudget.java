package dev.skein.replication.catchup;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes to request from one node at a time: delay-based congestion control. A long link needs large slices
 * to be filled. On a narrow link, or with a busy disk or processor, large slices delay heartbeats and appends. So the
 * budget grows while a slice takes little longer than a round trip, and shrinks otherwise. Thread-safe.
 */
final class SliceBudget {

    static final long BYTES_MIN = 64 << 10;

    /** Four slices of this size carry 50 MiB/s over a round trip of 215 ms. */
    static final long BYTES_MAX = 4 << 20;

    /** The delay allowed over the round trip is half of that round trip, but at least this. */
    private static final long DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(40);

    private final long bytesMax;
    private long bytes = BYTES_MIN;

    /** A slice holds at most an eighth of a second of the rate limit, so that a low limit causes no bursts. */
    SliceBudget(long bytesPerSecond) {
        this.bytesMax = Math.max(BYTES_MIN, Math.min(BYTES_MAX, bytesPerSecond / 8));
    }

    synchronized long bytes() {
        return bytes;
    }

    /** A slice was requested, received and stored. */
    synchronized void took(long sliceBytes, long nanos, long rttNanos) {
        if (nanos - rttNanos > Math.max(DELAY_NANOS_MIN, rttNanos / 2)) {
            bytes = Math.max(BYTES_MIN, bytes - bytes / 8);
        } else if (sliceBytes >= bytes / 2) {
            bytes = Math.min(bytesMax, bytes + bytes / 4);
        }
    }
}
