package dev.skein.replication.shard.index;

import java.util.List;

/** Chooses adjacent segments of similar size, so that a posting is copied a logarithmic number of times. */
final class MergePolicy {

    private static final int WIDTH = 8;

    /** A tier ends with the last segment that is at least this part of its largest one. */
    private static final int TIER_SPAN = 5;

    private MergePolicy() {}

    /** Empty if nothing is due. */
    static List<PostingSegment> choose(SegmentList list, long finalBytes) {
        List<PostingSegment> all = list.segments;
        for (int from = 0; from < all.size(); ) {
            int to = endOfTier(all, from, finalBytes);
            if (to - from >= WIDTH) {
                return List.copyOf(all.subList(from, from + WIDTH));
            }
            from = Math.max(to, from + 1);
        }
        return all.stream()
                .filter(segment -> segment.id() < list.rewriteBelow)
                .limit(1)
                .toList();
    }

    private static int endOfTier(List<PostingSegment> all, int from, long finalBytes) {
        int end = from;
        long largest = 0;
        for (int i = from; i < all.size() && all.get(i).bytes() < finalBytes; i++) {
            largest = Math.max(largest, all.get(i).bytes());
            end = all.get(i).bytes() * TIER_SPAN >= largest ? i + 1 : end;
        }
        return end;
    }
}
