package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowWriter;
import org.jspecify.annotations.Nullable;

/** Packs sorted lists into the blocks of one segment. */
final class SegmentWriter {

    private final long id;
    private final int blockBytes;
    private final PendingWrites writes;
    private final RowWriter block = new RowWriter();
    private @Nullable PostingList last;
    private long postings;
    private long bytes;

    SegmentWriter(long id, int blockBytes, PendingWrites writes) {
        this.id = id;
        this.blockBytes = blockBytes;
        this.writes = writes;
    }

    void add(PostingList list) {
        list.write(block);
        last = list;
        postings += list.count();
        if (block.size() >= blockBytes) {
            closeBlock();
        }
    }

    PostingSegment finish(long lastIndex) {
        closeBlock();
        return new PostingSegment(id, lastIndex, postings, bytes);
    }

    private void closeBlock() {
        if (last != null) {
            writes.append(PostingSegment.key(id, last.channel(), last.lastSerial()), block.done());
            bytes += block.size();
            block.clear(Integer.MAX_VALUE);
            last = null;
        }
    }
}
