package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;

/**
 * Decodes one posting of a {@link PostingRow} at a time. Sealing and expiry visit every posting, so they reuse a cursor
 * and allocate nothing for it. Used by one thread.
 */
public final class PostingCursor {

    private static final byte[] NO_ROW = {};

    private final RowReader reader = new RowReader(NO_ROW);
    private byte[] row = NO_ROW;
    private int nameFrom;
    private int nameTo;
    private long firstSerial;
    private int count;
    private long index;
    private long timeMillis;
    private long previousIndex;
    private int previousOffset;
    private int bodyFrom;
    private int bodyTo;

    PostingCursor moveTo(PostingRow entry, int offset) {
        row = entry.bytes();
        index = entry.index();
        nameFrom = reader.moveTo(row, offset, row.length).skipRange();
        nameTo = reader.position();
        firstSerial = reader.number();
        count = reader.count();
        previousOffset = reader.count();
        previousIndex = index - reader.number();
        timeMillis = entry.timeMillis() - reader.number();
        bodyFrom = reader.skipRange();
        bodyTo = reader.position();
        return this;
    }

    public long firstSerial() {
        return firstSerial;
    }

    public long lastSerial() {
        return firstSerial + count - 1;
    }

    /** Raft index of the entry. */
    public long index() {
        return index;
    }

    public long timeMillis() {
        return timeMillis;
    }

    /** A reader at the start of the body, which is valid until the cursor moves. */
    public RowReader body() {
        return reader.moveTo(row, bodyFrom, bodyTo);
    }

    /** The posting as a value that outlasts the next move. */
    public PostingRow.Linked linked() {
        Posting posting = new Posting(firstSerial, count, index, timeMillis, new ByteRange(row, bodyFrom, bodyTo));
        return new PostingRow.Linked(new ByteRange(row, nameFrom, nameTo), posting, previousIndex, previousOffset);
    }

    int count() {
        return count;
    }

    long previousIndex() {
        return previousIndex;
    }

    /** The offset of the row's next posting. */
    int end() {
        return bodyTo;
    }

    void writeChannel(RowWriter target) {
        target.bytes(row, nameFrom, nameTo - nameFrom);
    }

    void writeBody(RowWriter target) {
        target.bytes(row, bodyFrom, bodyTo - bodyFrom);
    }
}
