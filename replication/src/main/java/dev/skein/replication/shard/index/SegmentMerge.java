package dev.skein.replication.shard.index;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Merges segments in bounded steps. It holds no cursor between them, because its inputs never change. */
final class SegmentMerge {

    private static final int BLOCKS_PER_READ = 16;
    private static final long ENDED = Long.MAX_VALUE;

    private final StoreReader store;
    private final List<PostingSegment> inputs;
    private final SegmentWriter output;
    private final Input[] readers;

    /** By input: the unsigned hash of its next list, or {@link #ENDED}. Scanning so few costs less than a heap. */
    private final long[] hashes;

    SegmentMerge(StoreReader store, List<PostingSegment> inputs, SegmentWriter output) {
        this.store = store;
        this.inputs = inputs;
        this.output = output;
        readers = inputs.stream().map(segment -> new Input(segment.id())).toArray(Input[]::new);
        hashes = Arrays.stream(readers).mapToLong(Input::advance).toArray();
    }

    /** Copies the retained lists among about so many postings. Returns whether the merge is complete. */
    boolean step(int postings, Predicate<PostingList> retained) {
        int next = least();
        for (int left = postings; left > 0 && hashes[next] != ENDED; next = least()) {
            Input input = readers[next];
            PostingList list = input.list();
            if (retained.test(list)) {
                output.copy(list, input.offset);
            }
            left -= list.count();
            hashes[next] = input.advance();
        }
        output.endStep();
        return hashes[next] == ENDED;
    }

    void replaceInputs(SegmentList list) {
        inputs.forEach(list::discard);
        list.add(output.finish(inputs.getLast().lastIndex()));
    }

    /** The input whose list is next. */
    private int least() {
        int least = 0;
        for (int i = 1; i < hashes.length; i++) {
            least = hashes[i] < hashes[least] ? i : least;
        }
        long hash = hashes[least];
        for (int i = least + 1; i < hashes.length && hash != ENDED; i++) {
            if (hashes[i] == hash && readers[i].list().precedes(readers[least].list())) {
                least = i;
            }
        }
        return least;
    }

    private final class Input {
        private final Deque<RowReader> blocks = new ArrayDeque<>();
        private final byte[] end;
        private byte[] from;
        private @Nullable PostingList list;

        /** Of the list in its block. */
        private int offset;

        Input(long id) {
            from = PostingSegment.start(id);
            end = PostingSegment.start(id + 1);
        }

        PostingList list() {
            return Objects.requireNonNull(list);
        }

        /** Reads the next list, and returns its hash. */
        long advance() {
            if (blocks.isEmpty()) {
                readBlocks();
            }
            RowReader block = blocks.peek();
            if (block == null) {
                return ENDED;
            }
            offset = block.position();
            list = PostingList.read(block);
            if (!block.hasMore()) {
                blocks.remove();
            }
            return Integer.toUnsignedLong(PostingList.hash(list.channel()));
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
