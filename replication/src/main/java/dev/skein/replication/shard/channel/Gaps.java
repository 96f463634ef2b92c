package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.index.Posting;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link Keys#GAPS}: the ranges of a channel that were deleted, superseded, or absent from a backup. Gaps do not
 * overlap, and adjacent ones differ in cause. A gap hides messages; their runs stay in the index until they are trimmed.
 */
public final class Gaps {

    private Gaps() {}

    /** Up to {@code max} gaps that overlap a range, ascending and not cut. */
    public static List<HistoryGap> overlapping(StoreReader view, ChannelHead head, long first, long last, int max) {
        List<HistoryGap> gaps = new ArrayList<>();
        if (first > last || !head.mayHaveGapsThrough(last)) {
            return gaps;
        }
        if (head.gaps != null) {
            for (HistoryGap gap : head.gaps.tailMap(first, true).values()) {
                if (gap.getFirstSerial() > last || gaps.size() == max) {
                    break;
                }
                gaps.add(gap);
            }
            return gaps;
        }
        try (Cursor rows =
                view.ascending(key(head, Math.max(first, head.marks.firstGap())), key(head, Long.MAX_VALUE))) {
            for (long reached = 0; reached < last && gaps.size() < max && rows.next(); ) {
                HistoryGap gap = read(rows);
                if (gap.getFirstSerial() <= last) {
                    gaps.add(gap);
                }
                reached = gap.getLastSerial();
            }
        }
        return gaps;
    }

    /** The first gap that ends at or above a serial; null when there is none. */
    public static @Nullable HistoryGap from(StoreReader view, ChannelHead head, long serial) {
        List<HistoryGap> found = overlapping(view, head, serial, Long.MAX_VALUE, 1);
        return found.isEmpty() ? null : found.get(0);
    }

    /** The last gap that begins at or below a serial; null when there is none. */
    public static @Nullable HistoryGap upTo(StoreReader view, ChannelHead head, long serial) {
        if (!head.mayHaveGapsThrough(serial)) {
            return null;
        }
        List<HistoryGap> covering = overlapping(view, head, serial, serial, 1);
        if (!covering.isEmpty()) {
            return covering.get(0);
        }
        try (Cursor rows = view.descending(key(head, head.marks.firstGap()), key(head, serial))) {
            return rows.next() ? read(rows) : null;
        }
    }

    /** How many serials of a range are in no gap. */
    public static long countOutside(StoreReader view, ChannelHead head, long first, long last) {
        long outside = last - first + 1;
        for (long next = first; next <= last; ) {
            List<HistoryGap> page = overlapping(view, head, next, last, 1_024);
            if (page.isEmpty()) {
                break;
            }
            for (HistoryGap gap : page) {
                outside -= Math.min(last, gap.getLastSerial()) - Math.max(first, gap.getFirstSerial()) + 1;
                next = gap.getLastSerial() + 1;
            }
        }
        return outside;
    }

    /** Whether the run that begins with a serial is retained and has a message outside the gaps. */
    public static boolean isReadable(StoreReader view, ChannelHead head, long runStart) {
        if (!head.retains(runStart)) {
            return false;
        }
        if (!hides(view, head, runStart)) {
            return true;
        }
        return countOutside(
                        view, head, runStart, RunCursor.at(view, head, runStart).lastSerial())
                > 0;
    }

    /** The same for a run of an entry's row. A posting needs no lookup in the index. */
    public static boolean isReadable(StoreReader view, ChannelHead head, EntryRuns.Name run) {
        Posting posting = run.posting();
        return posting == null
                ? isReadable(view, head, run.firstSerial())
                : head.retains(run.firstSerial())
                        && countOutside(view, head, run.firstSerial(), posting.lastSerial()) > 0;
    }

    /** Whether a serial is in a gap. */
    static boolean hides(StoreReader view, ChannelHead head, long serial) {
        return !overlapping(view, head, serial, serial, 1).isEmpty();
    }

    public static HistoryGap of(long first, long last, GapCause cause) {
        return HistoryGap.newBuilder()
                .setFirstSerial(first)
                .setLastSerial(last)
                .setCause(cause)
                .build();
    }

    static byte[] key(ChannelHead head, long lastSerial) {
        return Keys.ofChannel(Keys.GAPS, head.key(), lastSerial);
    }

    static byte[] row(long first, long last, GapCause cause) {
        return new RowWriter().number(last - first).number(cause.getNumber()).done();
    }

    private static HistoryGap read(Cursor at) {
        RowReader row = new RowReader(at.value());
        long last = Keys.lastNumber(at.key());
        return HistoryGap.newBuilder()
                .setFirstSerial(last - row.number())
                .setLastSerial(last)
                .setCauseValue(row.count())
                .build();
    }
}
