package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Keeps the gaps of channels with keyed messages in their heads. Each such message looks for gaps, and a cursor for
 * that would  cost many times as much as the rest of apply. Owned by the apply thread.
 */
final class GapCache {

    /** About 100 bytes each. Reached: the cache is emptied. */
    private static final int GAPS_MAX = 16_384;

    /** Leaves room to grow, so that a full cache is not loaded again and again. */
    private static final int LOADED_MAX = GAPS_MAX * 3 / 4;

    /** After so many uses the cache is emptied, so that channels which went quiet make room. */
    private static final int USES_MAX = 1 << 18;

    /** Heads that were loaded or found too large. Each counts as one gap more than it holds. */
    private final List<ChannelHead> tried = new ArrayList<>();

    private int size;
    private int uses;

    /** Loads a channel's gaps if there is room. */
    void use(StoreReader state, ChannelHead head) {
        if (++uses > USES_MAX) {
            clear();
        }
        if (head.gapsTried || size >= LOADED_MAX) {
            return;
        }
        int room = LOADED_MAX - size;
        List<HistoryGap> gaps = Gaps.overlapping(state, head, 1, Long.MAX_VALUE, room);
        head.gapsTried = true;
        tried.add(head);
        size++;
        if (gaps.size() < room) {
            NavigableMap<Long, HistoryGap> byLast = new TreeMap<>();
            gaps.forEach(gap -> byLast.put(gap.getLastSerial(), gap));
            head.gaps = byLast;
            size += gaps.size();
        }
    }

    void put(ChannelHead head, HistoryGap gap) {
        if (head.gaps != null && head.gaps.put(gap.getLastSerial(), gap) == null && ++size > GAPS_MAX) {
            clear();
        }
    }

    void remove(ChannelHead head, HistoryGap gap) {
        if (head.gaps != null && head.gaps.remove(gap.getLastSerial()) != null) {
            size--;
        }
    }

    private void clear() {
        for (ChannelHead head : tried) {
            head.gaps = null;
            head.gapsTried = false;
        }
        tried.clear();
        size = 0;
        uses = 0;
    }
}
