package dev.skein.replication.shard.read;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.List;

/**
 * Collects the ranges of entries without a retained message. The log releases those, so the finder must get every row
 * of {@link Keys#ENTRIES} in its range, in log order. It ignores rows that it has passed. Used by one thread.
 */
public final class GapFinder {

    private final List<IndexRange> gaps;
    private long next;

    /** Adds the gaps from an index on to a list. */
    public GapFinder(long from, List<IndexRange> gaps) {
        this.next = from;
        this.gaps = gaps;
    }

    /** Reads the rows up to an index from the store, and returns their number. */
    public long scan(StoreReader state, long to) {
        long count = 0;
        try (Cursor rows = ChannelReader.retained(state, next)) {
            for (; rows.next() && Keys.number(rows.key()) <= to; count++) {
                add(Keys.number(rows.key()), rows.value());
            }
        }
        return count;
    }

    /** Takes a row that the caller has read. */
    public void add(long index, byte[] row) {
        if (index >= next && !EntryRuns.isHollow(row)) {
            endAt(index - 1);
            next = index + 1;
        }
    }

    /** No further row has an index up to this one. */
    public void endAt(long index) {
        if (next <= index) {
            gaps.add(new IndexRange(next, index));
        }
    }
}
