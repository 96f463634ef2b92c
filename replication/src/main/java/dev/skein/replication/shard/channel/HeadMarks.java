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
 * @param tally {@link Tally#NONE} below feature level 7
 * @param holeMillis log time of the newest run that became a {@link Hole}; 0 if none did
 * @param firstLabelled messages from this serial on have {@link Label}s; 0 if none has
 */
record HeadMarks(
        long era,
        long firstGap,
        long clearedThrough,
        long keys,
        long lastExpiring,
        Tally tally,
        long holeMillis,
        long firstLabelled) {

    static final HeadMarks NONE = new HeadMarks(0, 0, 0, 0, 0, Tally.NONE, 0, 0);

    static HeadMarks read(RowReader row) {
        return row.hasMore()
                ? new HeadMarks(
                        row.number(),
                        row.number(),
                        row.number(),
                        row.number(),
                        row.hasMore() ? row.number() : 0,
                        Tally.read(row),
                        row.hasMore() ? row.number() : 0,
                        row.hasMore() ? row.number() : 0)
                : NONE;
    }

    RowWriter write(RowWriter row) {
        if (equals(NONE)) {
            return row;
        }
        row.number(era).number(firstGap).number(clearedThrough).number(keys);
        boolean hasTally = firstLabelled != 0 || holeMillis != 0 || !tally.equals(Tally.NONE);
        if (hasTally || lastExpiring != 0) {
            row.number(lastExpiring);
        }
        if (hasTally) {
            tally.write(row);
        }
        if (firstLabelled != 0) {
            return row.number(holeMillis).number(firstLabelled);
        }
        return holeMillis == 0 ? row : row.number(holeMillis);
    }

    /** Whether trimming a run may have to change gaps, holes, keys, labels or the tally. */
    boolean affectTrimming() {
        return (firstGap | clearedThrough | keys | firstLabelled | tally.through()) != 0;
    }

    HeadMarks inEra(long present) {
        return new HeadMarks(present, firstGap, clearedThrough, keys, lastExpiring, tally, holeMillis, firstLabelled);
    }

    HeadMarks withGaps(long first, long cleared) {
        return new HeadMarks(era, first, cleared, keys, lastExpiring, tally, holeMillis, firstLabelled);
    }

    HeadMarks plusKeys(long more) {
        return new HeadMarks(
                era, firstGap, clearedThrough, keys + more, lastExpiring, tally, holeMillis, firstLabelled);
    }

    HeadMarks withLastExpiring(long serial) {
        return new HeadMarks(era, firstGap, clearedThrough, keys, serial, tally, holeMillis, firstLabelled);
    }

    HeadMarks withTally(Tally counted) {
        return new HeadMarks(era, firstGap, clearedThrough, keys, lastExpiring, counted, holeMillis, firstLabelled);
    }

    HeadMarks withHoleAt(long millis) {
        return new HeadMarks(
                era,
                firstGap,
                clearedThrough,
                keys,
                lastExpiring,
                tally,
                Math.max(Math.max(1, millis), holeMillis),
                firstLabelled);
    }

    HeadMarks withLabelAt(long serial) {
        return firstLabelled != 0
                ? this
                : new HeadMarks(era, firstGap, clearedThrough, keys, lastExpiring, tally, holeMillis, serial);
    }
}
