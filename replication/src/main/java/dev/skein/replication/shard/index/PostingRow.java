package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelHash;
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

    /** The usual size of a posting. */
    static final int POSTING_BYTES = 48;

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
        PostingCursor cursor = new PostingCursor();
        for (int i = 0, offset = firstOffset; i < count; i++, offset = cursor.end()) {
            if (test.test(cursor.moveTo(this, offset).linked())) {
                return true;
            }
        }
        return false;
    }

    /** Passes on the offset of each posting, and the posting. */
    public void forEach(ObjIntConsumer<Linked> action) {
        PostingCursor cursor = new PostingCursor();
        for (int i = 0, offset = firstOffset; i < count; i++, offset = cursor.end()) {
            action.accept(cursor.moveTo(this, offset).linked(), offset);
        }
    }

    /** Like {@link #forEach}, but only hashes the channel. */
    void forEachHash(HashConsumer action) {
        RowReader reader = new RowReader(row, firstOffset);
        for (int i = 0; i < count; i++) {
            int offset = reader.position();
            int name = reader.skipRange();
            action.accept(ChannelHash.checksum(row, name, reader.position()), offset);
            reader.skipNumbers(POSTING_NUMBERS);
            reader.skipRange();
        }
    }

    public int count() {
        return count;
    }

    byte[] bytes() {
        return row;
    }

    long index() {
        return index;
    }

    long timeMillis() {
        return timeMillis;
    }

    Linked at(int offset) {
        return new PostingCursor().moveTo(this, offset).linked();
    }

    interface HashConsumer {
        void accept(int channelHash, int offset);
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
