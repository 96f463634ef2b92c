package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelHash;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive postings of one channel in a segment. Lists are sorted by the name's CRC32C, the name and the serial. A
 * merge copies or drops a list whole, without decoding its postings.
 *
 * @param previousIndex Raft index of the posting before these, so that a search skips the segments in between
 * @param lastIndex Raft index of the last of them
 * @param encoded per posting: messages, differences of index and time, and body
 */
record PostingList(
        ByteRange channel,
        long firstSerial,
        long lastSerial,
        long previousIndex,
        long lastIndex,
        int count,
        ByteRange encoded) {

    static int hash(ByteRange channel) {
        return ChannelHash.checksum(channel.array(), channel.from(), channel.to());
    }

    static int compareNames(ByteRange one, ByteRange other) {
        return Arrays.compareUnsigned(one.array(), one.from(), one.to(), other.array(), other.from(), other.to());
    }

    /** Appends the list of the first {@code count} postings to a block. The buffer is overwritten. */
    static void write(RowWriter block, PostingCursor[] postings, int count, RowWriter buffer) {
        PostingCursor first = postings[0];
        PostingCursor last = postings[count - 1];
        buffer.clear(Integer.MAX_VALUE);
        long time = 0;
        for (int i = 0; i < count; i++) {
            PostingCursor posting = postings[i];
            buffer.number(posting.count())
                    .number(last.index() - posting.index())
                    .signed(posting.timeMillis() - time);
            posting.writeBody(buffer);
            time = posting.timeMillis();
        }
        first.writeChannel(block);
        block.number(first.firstSerial())
                .number(last.lastSerial() - first.firstSerial())
                .number(last.index())
                .number(last.index() - first.previousIndex())
                .number(count)
                .bytes(buffer.bytes(), 0, buffer.size());
    }

    static PostingList read(RowReader block) {
        ByteRange channel = block.range();
        long first = block.number();
        long last = first + block.number();
        long lastIndex = block.number();
        return new PostingList(
                channel, first, last, lastIndex - block.number(), lastIndex, block.count(), block.range());
    }

    void decodeInto(List<Posting> postings) {
        RowReader reader = new RowReader(encoded.array(), encoded.from());
        long serial = firstSerial;
        long time = 0;
        for (int i = 0; i < count; i++) {
            Posting posting = new Posting(
                    serial, reader.count(), lastIndex - reader.number(), time + reader.signed(), reader.range());
            postings.add(posting);
            serial += posting.count();
            time = posting.timeMillis();
        }
    }

    /** The order of two lists whose channels have the same hash. */
    boolean precedes(PostingList other) {
        int order = compareNames(channel, other.channel);
        return order != 0 ? order < 0 : lastSerial < other.lastSerial;
    }
}
