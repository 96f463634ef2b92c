package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/** Merges segments in bounded steps. It holds no cursor between them, because its inputs never change. */
final class SegmentMerge {

    private static final int BLOCKS_PER_READ = 16;

    private final StoreReader store;
    private final List<PostingSegment> inputs;
    private final SegmentWriter output;
    private final PriorityQueue<Next> queue = new PriorityQueue<>((one, other) -> one.list.compareTo(other.list));

    private record Next(PostingList list, Input input) {}

    SegmentMerge(StoreReader store, List<PostingSegment> inputs, SegmentWriter output) {
        this.store = store;
        this.inputs = inputs;
        this.output = output;
        inputs.forEach(segment -> new Input(segment.id()).advance());
    }

    /** Copies the retained lists among about so many postings. Returns whether the merge is complete. */
    boolean step(int postings, Predicate<PostingList> retained) {
        for (int left = postings; left > 0 && !queue.isEmpty(); ) {
            Next next = queue.remove();
            if (retained.test(next.list)) {
                output.add(next.list);
            }
            left -= next.list.count();
            next.input.advance();
        }
        return queue.isEmpty();
    }

    void replaceInputs(SegmentList list) {
        inputs.forEach(list::discard);
        list.add(output.finish(inputs.get(inputs.size() - 1).lastIndex()));
    }

    private final class Input {
        private final Deque<RowReader> blocks = new ArrayDeque<>();
        private final byte[] end;
        private byte[] from;

        Input(long id) {
            from = PostingSegment.start(id);
            end = PostingSegment.start(id + 1);
        }

        void advance() {
            if (blocks.isEmpty()) {
                readBlocks();
            }
            RowReader block = blocks.peek();
            if (block != null) {
                queue.add(new Next(PostingList.read(block), this));
                if (!block.hasMore()) {
                    blocks.remove();
                }
            }
        }

        private void readBlocks() {
            try (Cursor rows = store.scan(from, end)) {
                while (blocks.size() < BLOCKS_PER_READ && rows.next()) {
                    blocks.add(new RowReader(rows.value()));
                    from = Keys.after(rows.key());
                }
            }
        }
    }
}
