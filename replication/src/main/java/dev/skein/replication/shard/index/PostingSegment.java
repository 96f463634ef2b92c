package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The postings of a range of entries, sorted by channel and never changed. It is stored in blocks, each under the key of
 * its last {@link PostingList}. RocksDB so provides the sparse index, the checksums and the cache, at one row per block.
 *
 * @param lastIndex the range ends with this entry, and begins after the previous segment
 */
record PostingSegment(long id, long lastIndex, long postings, long bytes) {

    static byte[] start(long id) {
        return Keys.numbered(Keys.SEGMENTS, id);
    }

    static byte[] key(long id, ByteRange channel, long serial) {
        return ByteBuffer.allocate(2 + 2 * Long.BYTES + Integer.BYTES + channel.size())
                .put(Keys.SEGMENTS)
                .putLong(id)
                .putInt(PostingList.hash(channel))
                .put(channel.array(), channel.from(), channel.size())
                .put((byte) 0)
                .putLong(serial)
                .array();
    }

    /** A channel's lists in the block that has its first list which reaches a serial, if it has any. */
    List<PostingList> near(StoreReader view, ByteRange channel, long serial) {
        List<PostingList> lists = new ArrayList<>();
        try (Cursor blocks = view.ascending(key(id, channel, serial), start(id + 1))) {
            for (RowReader block = new RowReader(blocks.next() ? blocks.value() : new byte[0]); block.hasMore(); ) {
                PostingList list = PostingList.read(block);
                if (PostingList.compareNames(list.channel(), channel) == 0) {
                    lists.add(list);
                } else if (!lists.isEmpty()) {
                    break;
                }
            }
        }
        return lists;
    }
}
