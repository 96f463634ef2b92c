package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.segment.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides which segment is worth emptying by copying its live records forward. Under load at most one byte is copied
 * for each byte that is freed. A quiet log, or one that is short of space, spends more to get rid of expired data.
 *
 * @param eager the log is quiet or the disk is nearly full
 * @param anyOrder segments may be removed from the middle of the log, which needs feature level 2
 */
record ReclaimPolicy(boolean eager, boolean anyOrder) {

    /** An eager log copies at most this many bytes for each byte that it frees. */
    private static final int EAGER_COPIES_MAX = 9;

    /** An eager log copies this much for any dead record. */
    private static final long EAGER_LIVE_BYTES = 1 << 20;

    /** Whether a segment has enough dead records. */
    boolean isWorthCopying(Segment segment) {
        long live = segment.liveBytes();
        long dead = segment.deadBytes();
        return dead > 0 && (eager ? live <= EAGER_LIVE_BYTES || live <= EAGER_COPIES_MAX * dead : live <= dead);
    }

    /** The segment to empty next, out of the sealed ones in their order. */
    Optional<Segment> choose(List<Segment> sealed) {
        if (anyOrder) {
            return sealed.stream()
                    .filter(segment -> segment.liveBytes() > 0 && isWorthCopying(segment))
                    .min(Comparator.comparingDouble(segment -> (double) segment.liveBytes() / segment.deadBytes()));
        }
        // The oldest segment holds back all others, so it also goes when most of the whole log is dead.
        long live = sealed.stream().mapToLong(Segment::liveBytes).sum();
        long dead = sealed.stream().mapToLong(Segment::deadBytes).sum();
        return sealed.stream().findFirst().filter(oldest -> isWorthCopying(oldest) || live < dead);
    }
}
