package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.index.Posting;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
     * @param name of the channel
     * @param firstSerial of the run
     * @param posting null below feature level 7
     */
    public record Name(
            ByteRange name, long firstSerial, @Nullable Posting posting) {

        static Name of(PostingRow.Linked linked) {
            return new Name(linked.channel(), linked.posting().firstSerial(), linked.posting());
        }

        /** The full name, decoded with each call. */
        public String channel() {
            return new String(name.array(), name.from(), name.size(), StandardCharsets.UTF_8);
        }

        /** Null if only the channel's blocks have it. */
        public @Nullable Run run() {
            return posting == null ? null : PostingBody.decode(posting);
        }
    }

    private static final int NUMBERS_BYTES = 12;

    /** What a run takes, about. */
    private static final int NAME_BYTES = 24;

    static RowWriter begin(long timeMillis, int runs) {
        return new RowWriter(NUMBERS_BYTES + runs * NAME_BYTES)
                .number(timeMillis)
                .number(runs);
    }

    static void add(RowWriter row, ChannelHead head, long firstSerial) {
        row.bytes(head.name()).number(firstSerial);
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
        if (PostingRow.hasPostings(row)) {
            return new PostingRow(row).anyMatch(linked -> test.test(Name.of(linked)));
        }
        RowReader reader = new RowReader(row);
        reader.number();
        for (int left = reader.count(2); left > 0; left--) {
            if (test.test(new Name(reader.range(), reader.number(), null))) {
                return true;
            }
        }
        return false;
    }

    public static EntryRuns read(byte[] row) {
        List<Name> runs = new ArrayList<>();
        anyRun(row, run -> !runs.add(run));
        return new EntryRuns(timeMillis(row), runs);
    }
}
