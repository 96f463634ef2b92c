package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;

/**
 * The part of a {@link ChannelHead} that tells whether other tables have rows for the channel. Most channels have
 * {@link #NONE}, which takes no space in the row.
 *
 * @param era the shard's era when the channel last grew
 * @param firstGap first serial of the lowest stored gap; 0 without gaps
 * @param clearedThrough all serials up to this one are trimmed or in gaps
 * @param keys rows in the table of keys
 */
record HeadMarks(long era, long firstGap, long clearedThrough, long keys) {

    static final HeadMarks NONE = new HeadMarks(0, 0, 0, 0);

    static HeadMarks read(RowReader row) {
        return row.hasMore() ? new HeadMarks(row.number(), row.number(), row.number(), row.number()) : NONE;
    }

    RowWriter write(RowWriter row) {
        return equals(NONE)
                ? row
                : row.number(era).number(firstGap).number(clearedThrough).number(keys);
    }

    HeadMarks inEra(long present) {
        return new HeadMarks(present, firstGap, clearedThrough, keys);
    }

    HeadMarks withGaps(long first, long cleared) {
        return new HeadMarks(era, first, cleared, keys);
    }

    HeadMarks plusKeys(long more) {
        return new HeadMarks(era, firstGap, clearedThrough, keys + more);
    }
}
