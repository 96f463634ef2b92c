package dev.skein.replication.shard.dedup;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of what expiry must know about blocks of message ids, so that it does not read them. A block may hold a
 * single id, so the summaries are delta encoded, in about four bytes each. Owned by the apply thread.
 */
final class BlockSummaries {

    private static final int CHUNK_BYTES = 1 << 10;

    private final Deque<byte[]> chunks = new ArrayDeque<>();
    private final RowWriter tail = new RowWriter();
    private RowReader head = new RowReader(new byte[0]);
    private Summary added = new Summary(0, 0, 0);
    private Summary decoded = added;
    private boolean decodedIsQueued;

    /** @param newestMillis the latest log time of the block's ids */
    record Summary(long block, long newestMillis, int ids) {}

    void add(Summary next) {
        tail.number(next.block - added.block)
                .signed(next.newestMillis - added.newestMillis)
                .number(next.ids);
        added = next;
        if (tail.size() >= CHUNK_BYTES) {
            chunks.add(takeTail());
        }
    }

    /** The oldest summary; null if there is none. */
    @Nullable
    Summary peek() {
        if (!decodedIsQueued && (head.hasMore() || nextChunk())) {
            decoded = new Summary(decoded.block + head.number(), decoded.newestMillis + head.signed(), head.count());
            decodedIsQueued = true;
        }
        return decodedIsQueued ? decoded : null;
    }

    /** Removes the summary that {@link #peek} has returned. */
    void remove() {
        decodedIsQueued = false;
    }

    /** Without the chunks at both ends. */
    long bytes() {
        return (long) chunks.size() * CHUNK_BYTES;
    }

    private boolean nextChunk() {
        if (chunks.isEmpty() && tail.size() == 0) {
            return false;
        }
        head = new RowReader(chunks.isEmpty() ? takeTail() : chunks.remove());
        return true;
    }

    private byte[] takeTail() {
        byte[] chunk = tail.done();
        tail.clear(Integer.MAX_VALUE);
        return chunk;
    }
}
