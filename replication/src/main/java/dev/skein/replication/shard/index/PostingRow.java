package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * Reads and writes a row of {@link Keys#ENTRIES} that has postings. Each names its channel's previous one, so messages
 * can be found as soon as they are applied. The row is the same on every replica.
 *
 * <pre>
 * time, 0, Raft index, count
 * per posting: channel, first serial, messages, previous offset, distance to the previous index, age, body
 * 1
 * </pre>
 *
 * A row of an earlier level has its count in place of the 0.
 */
public final class PostingRow {

    private static final int POSTING_NUMBERS = 5;
    private static final int POSTING_BYTES_MIN = POSTING_NUMBERS + 2;
    private static final int POSTING_BYTES = 48;

    private final byte[] row;
    private final long timeMillis;
    private final long index;
    private final int count;
    private final int firstOffset;

    /**
     * A posting in its row.
     *
     * @param previousIndex of the entry with the channel's previous posting; 0 if none was retained
     * @param previousOffset in that entry's row
     */
    public record Linked(ByteRange channel, Posting posting, long previousIndex, int previousOffset) {}

    public PostingRow(byte[] row) {
        RowReader header = new RowReader(row);
        this.row = row;
        timeMillis = header.number();
        if (header.number() != 0) {
            throw header.broken();
        }
        index = header.number();
        count = header.count(POSTING_BYTES_MIN);
        firstOffset = header.position();
    }

    /** Whether a row has this format. */
    public static boolean hasPostings(byte[] row) {
        RowReader header = new RowReader(row);
        header.number();
        return header.number() == 0;
    }

    /** Whether any posting passes a test; reads no further than that one. */
    public boolean anyMatch(Predicate<Linked> test) {
        RowReader reader = new RowReader(row, firstOffset);
        for (int i = 0; i < count; i++) {
            if (test.test(read(reader))) {
                return true;
            }
        }
        return false;
    }

    /** Passes on the offset of each posting, and the posting. */
    public void forEach(ObjIntConsumer<Linked> action) {
        RowReader reader = new RowReader(row, firstOffset);
        for (int i = 0; i < count; i++) {
            int offset = reader.position();
            action.accept(read(reader), offset);
        }
    }

    /** Like {@link #forEach}, but decodes only the channel. */
    void forEachChannel(ObjIntConsumer<ByteRange> action) {
        RowReader reader = new RowReader(row, firstOffset);
        for (int i = 0; i < count; i++) {
            int offset = reader.position();
            action.accept(reader.range(), offset);
            reader.skipNumbers(POSTING_NUMBERS);
            reader.range();
        }
    }

    public int count() {
        return count;
    }

    /** Reads a byte from each end of a usual posting. */
    int touch(int offset) {
        return row[offset] + row[Math.min(row.length - 1, offset + POSTING_BYTES)];
    }

    Linked at(int offset) {
        return read(new RowReader(row, offset));
    }

    private Linked read(RowReader reader) {
        ByteRange channel = reader.range();
        long firstSerial = reader.number();
        int messages = reader.count();
        int previousOffset = reader.count();
        long previousIndex = index - reader.number();
        Posting posting = new Posting(firstSerial, messages, index, timeMillis - reader.number(), reader.range());
        return new Linked(channel, posting, previousIndex, previousOffset);
    }

    /** Writes one row. */
    public static final class Writer {
        private final RowWriter row;
        private final long timeMillis;

        /** For so many postings, of which none is later than the time. */
        public Writer(long index, long timeMillis, int count) {
            this.timeMillis = timeMillis;
            row = new RowWriter((count + 1) * POSTING_BYTES)
                    .number(timeMillis)
                    .number(0)
                    .number(index)
                    .number(count);
        }

        /** Returns the posting's offset. */
        public int add(ByteRange channel, Posting posting, long previousIndex, int previousOffset) {
            int offset = row.size();
            row.bytes(channel).number(posting.firstSerial()).number(posting.count());
            row.number(previousOffset).number(posting.index() - previousIndex);
            row.number(timeMillis - posting.timeMillis()).bytes(posting.body());
            return offset;
        }

        /** The last byte is not 0, which marks a hollow row. */
        public byte[] done() {
            return row.number(1).done();
        }
    }
}
