package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;

/** Packs sorted lists into the blocks of one segment. */
final class SegmentWriter {

    private final long id;
    private final int blockBytes;
    private final PendingWrites writes;
    private final RowWriter block = new RowWriter();
    private final RowWriter buffer = new RowWriter();
    private final BlockDirectory directory;
    private int lastListOffset;
    private long postings;
    private long bytes;

    SegmentWriter(long id, int blockBytes, PendingWrites writes) {
        this.id = id;
        this.blockBytes = blockBytes;
        this.writes = writes;
        this.directory = new BlockDirectory(id, writes);
    }

    /** Adds the first {@code count} postings as one list. */
    void add(PostingCursor[] list, int count) {
        lastListOffset = block.size();
        PostingList.write(block, list, count, buffer);
        added(count);
    }

    /** Adds a list that was read from this offset of another block. */
    void copy(PostingList list, int offset) {
        lastListOffset = block.size();
        block.raw(list.encoded().array(), offset, list.encoded().to() - offset);
        added(list.count());
    }

    /** Must be called before the blocks of an unfinished segment are committed. */
    void endStep() {
        directory.flush();
    }

    PostingSegment finish(long lastIndex) {
        closeBlock();
        endStep();
        return new PostingSegment(id, lastIndex, postings, bytes);
    }

    private void added(int count) {
        postings += count;
        if (block.size() >= blockBytes) {
            closeBlock();
        }
    }

    private void closeBlock() {
        if (block.size() > 0) {
            byte[] row = block.done();
            PostingList last = PostingList.read(new RowReader(row, lastListOffset));
            byte[] key = PostingSegment.key(id, last.channel(), last.lastSerial());
            writes.append(key, row);
            directory.add(key);
            bytes += row.length;
            block.clear(Integer.MAX_VALUE);
        }
    }
}
