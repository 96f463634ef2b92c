package dev.skein.replication.shard.read;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Which entries hold retained messages, as a state knows it: what a replica needs besides that state.
 *
 * @param from the first that does; the next one to come when none does
 * @param gaps stretches in which none does; there may be some more
 */
public record RetainedEntries(long from, List<IndexRange> gaps) {

    /** All from an index on. */
    public static RetainedEntries from(long index) {
        return new RetainedEntries(index, List.of());
    }

    /** Those of a state that has applied what is below {@code end}. */
    public static RetainedEntries of(StoreReader state, long end) {
        List<IndexRange> gaps = new ArrayList<>();
        long first = oldest(state, end);
        findGaps(state, first, end - 1, gaps);
        return new RetainedEntries(first, gaps);
    }

    /** The first entry with a retained message; {@code end} when there is none. */
    public static long oldest(StoreReader state, long end) {
        try (Cursor rows = ChannelReader.retained(state, 0)) {
            return rows.next() ? Keys.number(rows.key()) : end;
        }
    }

    /** Adds the gaps within a range of entries, both ends included; returns how many entries of it have a row. */
    public static long findGaps(StoreReader state, long from, long to, List<IndexRange> gaps) {
        GapFinder finder = new GapFinder(from, gaps);
        long retained = finder.scan(state, to);
        finder.endAt(to);
        return retained;
    }
}
