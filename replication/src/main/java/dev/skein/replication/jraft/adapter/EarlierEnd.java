package dev.skein.replication.jraft.adapter;

import java.util.concurrent.TimeUnit;

/**
 * Where a log ended a second or two ago. Who has everything up to there is near its present end, however large the entries are and however long the
 * way is. Looked at again and again by one thread at a time.
 */
final class EarlierEnd {

    /** More than the longest round trip between regions. */
    static final long AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Who hasn't looked for so long knows nothing. */
    static final long GAP_NANOS_MAX = 5 * AGE_NANOS;

    /** Nobody has so much. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private long earlier = UNKNOWN;
    private long noted = UNKNOWN;
    private long notedNanos;
    private long lookedNanos;

    /** The end that was, given the one that is; greater than any when it isn't known yet. */
    long at(long nowNanos, long end) {
        if (noted == UNKNOWN || nowNanos - lookedNanos > GAP_NANOS_MAX) {
            earlier = UNKNOWN;
            noted = end;
            notedNanos = nowNanos;
        } else if (nowNanos - notedNanos >= AGE_NANOS) {
            earlier = noted;
            noted = end;
            notedNanos = nowNanos;
        }
        lookedNanos = nowNanos;
        return earlier;
    }
}
