package dev.skein.replication.shard.dedup;

import com.google.common.collect.Lists;
import dev.skein.replication.shard.dedup.BlockSummaries.Summary;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.MemoryBudget;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The remembered message ids from feature level 7 on: a queue of numbered rows, each with some ids of one entry. A row
 * is written once and removed whole. Owned by the apply thread.
 *
 * <pre>
 * per id: channel and id, serial, shard serial, log time
 * </pre>
 *
 * The last two are differences to the id before.
 */
public final class IdBlocks {

    /** A repeated id costs reading its block. */
    private static final int BLOCK_BYTES = 8 << 10;

    /** Blocks that a sweep removes without a budget. */
    private static final int SWEEP_BLOCKS = 64;

    private final PendingWrites writes;
    private final IdLookup lookup;
    private final RowWriter open = new RowWriter();
    private long first;
    private long next;

    /** Of the newest id in the first block; null if that was not read yet. */
    private @Nullable Long firstMillis;

    // Of the open block.
    private int openIds;
    private long openMillis;

    // Of the last id in the open block.
    private long shardSerial;
    private long timeMillis;

    /** The message that had an id. */
    record Original(ByteRange key, long serial, long shardSerial, long timeMillis) {}

    /** Reads all blocks. It writes to the store if they no longer fit into memory; nothing may be pending. */
    IdBlocks(ShardStore store, PendingWrites writes, MemoryBudget budget) {
        this.writes = writes;
        this.lookup = new IdLookup(writes, budget);
        first = firstNumber(store);
        next = first;
        try (Cursor blocks = store.scan(key(first), Keys.end(Keys.ID_BLOCKS))) {
            while (blocks.next()) {
                List<Original> block = decode(blocks.value());
                if (lookup.load(next++, Lists.transform(block, Original::key), newestMillis(block))) {
                    store.write(writes);
                    writes.clear();
                }
            }
        }
    }

    /** The number of the oldest block, at which a scan meets no tombstones. */
    public static long firstNumber(StoreReader store) {
        byte[] row = store.get(Keys.start(Keys.ID_BLOCKS));
        return row == null ? 0 : new RowReader(row).number();
    }

    /** The last message with an id; null if none is remembered. */
    @Nullable
    Original find(byte[] key) {
        for (long block = lookup.candidate(key, Long.MAX_VALUE); block >= 0; block = lookup.candidate(key, block)) {
            for (Original each : Lists.reverse(read(block))) {
                if (Arrays.equals(each.key.array(), each.key.from(), each.key.to(), key, 0, key.length)) {
                    return each;
                }
            }
        }
        return null;
    }

    void add(Original message) {
        if (open.size() == 0) {
            lookup.open(next);
            shardSerial = 0;
            timeMillis = 0;
            openIds = 0;
            openMillis = message.timeMillis;
        }
        lookup.add(message.key);
        openIds++;
        openMillis = Math.max(openMillis, message.timeMillis);
        open.bytes(message.key)
                .number(message.serial)
                .signed(message.shardSerial - shardSerial)
                .signed(message.timeMillis - timeMillis);
        shardSerial = message.shardSerial;
        timeMillis = message.timeMillis;
        if (open.size() >= BLOCK_BYTES) {
            closeBlock();
        }
    }

    /** Must be called at the end of each entry. */
    void closeBlock() {
        if (open.size() > 0) {
            lookup.close(openIds, openMillis);
            writes.put(key(next++), open.done());
            open.clear(2 * BLOCK_BYTES);
        }
    }

    /** The oldest block can go once this log time has left the window; {@link Long#MAX_VALUE} without blocks. */
    long oldestMillis() {
        if (first == next) {
            return Long.MAX_VALUE;
        }
        if (firstMillis == null) {
            Summary summary = lookup.summaryOfOldest(first);
            firstMillis = summary != null ? summary.newestMillis() : newestMillis(read(first));
        }
        return firstMillis;
    }

    /** Removes expired blocks: some, and more until a budget of ids is used up. */
    void sweep(long idsMax, LongPredicate expired) {
        long before = first;
        if (first == next || (firstMillis != null && !expired.test(firstMillis))) {
            return;
        }
        try (BlockReader reader = new BlockReader()) {
            for (long blocks = 0, ids = 0; first < next; blocks++) {
                Summary summary = lookup.summaryOfOldest(first);
                List<Original> spilled = summary == null ? reader.read(first) : List.of();
                firstMillis = summary == null ? newestMillis(spilled) : summary.newestMillis();
                if (!expired.test(firstMillis) || (blocks >= SWEEP_BLOCKS && ids >= idsMax)) {
                    break;
                }
                if (summary == null) {
                    lookup.removeSpilled(first, Lists.transform(spilled, Original::key));
                    ids += spilled.size();
                } else {
                    lookup.remove(summary);
                    ids += summary.ids();
                }
                writes.remove(key(first++));
                firstMillis = null;
            }
        }
        if (first > before) {
            lookup.reclaim();
            writes.put(Keys.start(Keys.ID_BLOCKS), new RowWriter().number(first).done());
        }
    }

    private List<Original> read(long block) {
        byte[] row = block == next ? open.done() : writes.get(key(block));
        if (row == null) {
            throw missing(block);
        }
        return decode(row);
    }

    private static StateBrokenException missing(long block) {
        return new StateBrokenException("block " + block + " of message ids is missing");
    }

    static List<Original> decode(byte[] row) {
        List<Original> ids = new ArrayList<>();
        long shardSerial = 0;
        long timeMillis = 0;
        for (RowReader reader = new RowReader(row); reader.hasMore(); ) {
            Original each = new Original(
                    reader.range(), reader.number(), shardSerial + reader.signed(), timeMillis + reader.signed());
            ids.add(each);
            shardSerial = each.shardSerial;
            timeMillis = each.timeMillis;
        }
        return ids;
    }

    static long newestMillis(List<Original> block) {
        return block.stream().mapToLong(Original::timeMillis).max().orElse(0);
    }

    static byte[] key(long number) {
        return Keys.numbered(Keys.ID_BLOCKS, number);
    }

    /** Reads blocks in ascending order. One cursor reads ahead, where a lookup would wait for the disk each time. */
    private final class BlockReader implements AutoCloseable {
        private @Nullable Cursor rows;

        List<Original> read(long block) {
            if (rows == null) {
                rows = writes.scan(key(block), key(next));
            }
            while (rows.next()) {
                if (Keys.number(rows.key()) == block) {
                    return decode(rows.value());
                }
            }
            throw missing(block);
        }

        @Override
        public void close() {
            if (rows != null) {
                rows.close();
            }
        }
    }
}
