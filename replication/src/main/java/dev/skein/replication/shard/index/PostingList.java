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
        int hash,
        ByteRange channel,
        long firstSerial,
        long lastSerial,
        long previousIndex,
        long lastIndex,
        int count,
        ByteRange encoded)
        implements Comparable<PostingList> {

    static int hash(ByteRange channel) {
        return ChannelHash.checksum(channel.array(), channel.from(), channel.to());
    }

    static int compareNames(ByteRange one, ByteRange other) {
        return Arrays.compareUnsigned(one.array(), one.from(), one.to(), other.array(), other.from(), other.to());
    }

    /** The result is valid until the buffer is used again. */
    static PostingList of(int hash, List<PostingRow.Linked> postings, RowWriter buffer) {
        PostingRow.Linked first = postings.get(0);
        Posting last = postings.get(postings.size() - 1).posting();
        buffer.clear(Integer.MAX_VALUE);
        long time = 0;
        for (int i = 0; i < postings.size(); i++) {
            Posting posting = postings.get(i).posting();
            buffer.number(posting.count())
                    .number(last.index() - posting.index())
                    .signed(posting.timeMillis() - time)
                    .bytes(posting.body());
            time = posting.timeMillis();
        }
        return new PostingList(
                hash,
                first.channel(),
                first.posting().firstSerial(),
                last.lastSerial(),
                first.previousIndex(),
                last.index(),
                postings.size(),
                new ByteRange(buffer.bytes(), 0, buffer.size()));
    }

    static PostingList read(RowReader block) {
        ByteRange channel = block.range();
        long first = block.number();
        long last = first + block.number();
        long lastIndex = block.number();
        return new PostingList(
                hash(channel),
                channel,
                first,
                last,
                lastIndex - block.number(),
                lastIndex,
                block.count(),
                block.range());
    }

    void write(RowWriter block) {
        block.bytes(channel)
                .number(firstSerial)
                .number(lastSerial - firstSerial)
                .number(lastIndex)
                .number(lastIndex - previousIndex)
                .number(count)
                .bytes(encoded);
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

    @Override
    public int compareTo(PostingList other) {
        int order =
                hash != other.hash ? Integer.compareUnsigned(hash, other.hash) : compareNames(channel, other.channel);
        return order != 0 ? order : Long.compare(lastSerial, other.lastSerial);
    }
}
