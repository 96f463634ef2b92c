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
 * @param lastExpiring no later serial has a time to live in the index; 0 below feature level 7
 * @param holeMillis log time of the newest run that became a {@link Hole}; 0 if none did
 * @param tally {@link Tally#NONE} below feature level 7
 */
record HeadMarks(
        long era, long firstGap, long clearedThrough, long keys, long lastExpiring, long holeMillis, Tally tally) {

    static final HeadMarks NONE = new HeadMarks(0, 0, 0, 0, 0, 0, Tally.NONE);

    static HeadMarks read(RowReader row) {
        return row.hasMore()
                ? new HeadMarks(
                        row.number(),
                        row.number(),
                        row.number(),
                        row.number(),
                        row.hasMore() ? row.number() : 0,
                        row.hasMore() ? row.number() : 0,
                        Tally.read(row))
                : NONE;
    }

    RowWriter write(RowWriter row) {
        if (equals(NONE)) {
            return row;
        }
        row.number(era).number(firstGap).number(clearedThrough).number(keys);
        return lastExpiring == 0 && holeMillis == 0 && tally.equals(Tally.NONE)
                ? row
                : tally.write(row.number(lastExpiring).number(holeMillis));
    }

    HeadMarks inEra(long present) {
        return new HeadMarks(present, firstGap, clearedThrough, keys, lastExpiring, holeMillis, tally);
    }

    HeadMarks withGaps(long first, long cleared) {
        return new HeadMarks(era, first, cleared, keys, lastExpiring, holeMillis, tally);
    }

    HeadMarks plusKeys(long more) {
        return new HeadMarks(era, firstGap, clearedThrough, keys + more, lastExpiring, holeMillis, tally);
    }

    HeadMarks withLastExpiring(long serial) {
        return new HeadMarks(era, firstGap, clearedThrough, keys, serial, holeMillis, tally);
    }

    HeadMarks withTally(Tally counted) {
        return new HeadMarks(era, firstGap, clearedThrough, keys, lastExpiring, holeMillis, counted);
    }

    HeadMarks withHoleAt(long millis) {
        return new HeadMarks(
                era, firstGap, clearedThrough, keys, lastExpiring, Math.max(Math.max(1, millis), holeMillis), tally);
    }
}
