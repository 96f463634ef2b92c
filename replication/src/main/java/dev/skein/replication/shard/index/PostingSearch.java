package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Finds one channel's postings by serial. The newest are a chain through the {@link PostingRow}s, and the others are in
 * segments. Between segments it alternates two moves: following the channel's back pointer, which is quick for a quiet
 * channel, and bisecting, which is quick for a busy one. Used by one thread.
 *
 * <p>Apply searches the live store, where a merge can replace segments at any time. A posting that is found is always
 * right, and a search that finds none is repeated if the segments have changed.
 */
public final class PostingSearch {

    /** Older postings of the chain that are returned together. Each costs a hop. */
    private static final int OLDER_POSTINGS_MAX = 64;

    /** The same for newer ones, which the search has passed anyway. A subscription's page needs only one walk. */
    private static final int NEWER_POSTINGS_MAX = 512;

    /** A chain this long suggests a busy channel. The newest segment then tells whether the rest can be skipped. */
    private static final int HOPS_BEFORE_PROBE = 16;

    private final StoreReader view;
    private final Channel channel;
    private SegmentList list;

    // The entry with the wanted serial is in this range of Raft indexes.
    private long lowest;
    private long highest;

    private List<Posting> found = List.of();

    /** Raft index of the posting before those that were found. */
    private long previousIndex;

    /** Its offset, if they were found in the chain; else 0. */
    private int previousOffset;

    /**
     * What a channel's head says about its postings.
     *
     * @param firstSerial of the oldest retained one
     * @param trimmedIndex no retained one is in an earlier entry
     * @param lastIndex the entry with the newest one
     * @param lastOffset in that entry's row
     */
    public record Channel(ByteRange name, long firstSerial, long trimmedIndex, long lastIndex, int lastOffset) {}

    public PostingSearch(StoreReader view, Channel channel) {
        this.view = view;
        this.channel = channel;
        this.list = SegmentList.of(view);
    }

    /**
     * Consecutive postings, ascending, of which one has a retained serial; none if the index lacks it. The serials next to
     * the last result are the cheapest to find.
     *
     * @param down whether older neighbours are more useful than newer ones
     */
    public List<Posting> find(long serial, boolean down) {
        while (!search(serial, down)) {
            SegmentList present = SegmentList.of(view);
            if (present.segments.equals(list.segments)) {
                return List.of();
            }
            list = present;
        }
        return found;
    }

    private boolean search(long serial, boolean down) {
        boolean follows = !found.isEmpty() && serial == found.getLast().lastSerial() + 1;
        lowest = follows ? found.getLast().index() : channel.trimmedIndex();
        highest = !found.isEmpty() && serial < found.get(0).firstSerial() ? previousIndex : channel.lastIndex();
        if (follows || (serial == channel.firstSerial() && !down)) {
            int next = list.positionOf(lowest);
            if (probe(next, serial) || probe(next + 1, serial)) {
                return true;
            }
        }
        return (highest > list.sealedIndex && searchChain(serial, down)) || searchSegments(serial);
    }

    private boolean searchChain(long serial, boolean down) {
        Deque<Posting> passed = new ArrayDeque<>();
        boolean continues = previousOffset != 0 && serial < found.get(0).firstSerial();
        long index = continues ? previousIndex : channel.lastIndex();
        int offset = continues ? previousOffset : channel.lastOffset();
        for (int hops = 1; Math.min(index, highest) > list.sealedIndex; hops++) {
            PostingRow.Linked linked = read(index, offset);
            if (linked.posting().firstSerial() <= serial) {
                takeChain(linked, down ? new ArrayDeque<>() : passed, down);
                return true;
            }
            passed.addFirst(linked.posting());
            if (passed.size() == NEWER_POSTINGS_MAX) {
                passed.removeLast();
            }
            if (hops == HOPS_BEFORE_PROBE && probe(list.segments.size() - 1, serial)) {
                return true;
            }
            index = linked.previousIndex();
            offset = linked.previousOffset();
        }
        highest = Math.min(highest, index);
        return false;
    }

    private void takeChain(PostingRow.Linked holder, Deque<Posting> postings, boolean down) {
        PostingRow.Linked oldest = holder;
        postings.addFirst(oldest.posting());
        while (down
                && postings.size() < OLDER_POSTINGS_MAX
                && oldest.previousIndex() > list.sealedIndex
                && oldest.posting().firstSerial() > channel.firstSerial()) {
            oldest = read(oldest.previousIndex(), oldest.previousOffset());
            postings.addFirst(oldest.posting());
        }
        found = List.copyOf(postings);
        previousIndex = oldest.previousIndex();
        previousOffset = oldest.previousOffset();
    }

    private PostingRow.Linked read(long index, int offset) {
        byte[] row = view.getCached(Keys.numbered(Keys.ENTRIES, index));
        PostingRow.Linked linked = row == null ? null : new PostingRow(row).at(offset);
        if (linked == null || PostingList.compareNames(linked.channel(), channel.name()) != 0) {
            throw new StateBrokenException("entry " + index + " lacks a posting of " + ChannelKey.of(channel.name()));
        }
        return linked;
    }

    private boolean searchSegments(long serial) {
        for (long before = Long.MAX_VALUE; highest < before; ) {
            before = highest;
            if (probe(list.positionOf(highest), serial)) {
                return true;
            }
            int low = list.positionOf(lowest);
            int high = list.positionOf(highest);
            if (high - low > 2 && probe((low + high) / 2, serial)) {
                return true;
            }
        }
        return false;
    }

    /** Looks into one segment, and narrows the range by what the channel has there. */
    private boolean probe(int position, long serial) {
        if (position < list.positionOf(lowest)
                || position > Math.min(list.positionOf(highest), list.segments.size() - 1)) {
            return false;
        }
        List<PostingList> lists = list.segments.get(position).near(view, channel.name(), serial);
        lists.removeIf(each -> each.lastIndex() < channel.trimmedIndex());
        for (PostingList each : lists) {
            if (each.lastSerial() < serial) {
                lowest = Math.max(lowest, each.lastIndex());
            } else if (each.firstSerial() > serial) {
                highest = Math.min(highest, each.previousIndex());
            } else {
                takeLists(lists);
                return true;
            }
        }
        return false;
    }

    private void takeLists(List<PostingList> lists) {
        lists.removeIf(each -> each.lastSerial() < channel.firstSerial());
        found = new ArrayList<>();
        lists.forEach(each -> each.decodeInto(found));
        previousIndex = lists.get(0).previousIndex();
        previousOffset = 0;
    }
}
