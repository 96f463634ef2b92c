package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The runs that an entry made, in a row of {@link Keys#ENTRIES}. Written once: a run that retention took alone, by count or bytes, stays
 * named here until the entry's turn comes.
 *
 * @param timeMillis log time of the entry
 * @param runs one per channel
 */
public record EntryRuns(long timeMillis, List<Name> runs) {

    /**
     * Which run.
     *
     * @param channel full name
     * @param firstSerial of the run
     */
    public record Name(String channel, long firstSerial) {}

    private static final int NUMBERS_BYTES = 12;

    /** What a run takes, about. */
    private static final int NAME_BYTES = 24;

    static final EntryRuns NONE = new EntryRuns(0, List.of());

    static RowWriter begin(long timeMillis, int runs) {
        return new RowWriter(NUMBERS_BYTES + runs * NAME_BYTES)
                .number(timeMillis)
                .number(runs);
    }

    static void add(RowWriter row, ChannelHead head, long firstSerial) {
        byte[] key = head.key();
        row.bytes(key, Keys.HEAD_NAME_AT, key.length - Keys.HEAD_NAME_AT - 1).number(firstSerial);
    }

    /**
     * The row with a mark that gaps hide all its retained runs. The log no longer needs such an entry, but retention by
     * age needs the row. The mark is a zero byte, with which no serial ends.
     */
    static byte[] hollow(byte[] row) {
        return Arrays.copyOf(row, row.length + 1);
    }

    public static boolean isHollow(byte[] row) {
        return row[row.length - 1] == 0;
    }

    /** Only the time. */
    public static long timeMillis(byte[] row) {
        return new RowReader(row).number();
    }

    /** Whether any run in a row passes a test; reads no further than that run. */
    public static boolean anyRun(byte[] row, Predicate<Name> test) {
        RowReader reader = new RowReader(row);
        reader.number();
        for (int left = reader.count(2); left > 0; left--) {
            if (test.test(new Name(reader.text(), reader.number()))) {
                return true;
            }
        }
        return false;
    }

    public static EntryRuns read(byte[] row) {
        RowReader reader = new RowReader(row);
        long time = reader.number();
        int count = reader.count(2);
        List<Name> runs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            runs.add(new Name(reader.text(), reader.number()));
        }
        return new EntryRuns(time, runs);
    }
}
