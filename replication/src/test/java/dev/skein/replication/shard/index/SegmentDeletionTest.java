package dev.skein.replication.shard.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.wire.ByteRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Segments with a block per posting, so that deleting one takes several steps. */
class SegmentDeletionTest {

    private static final IndexLimits LIMITS = new IndexLimits(1, 100, 1, 1 << 20);

    private final InMemoryShardStore store = new InMemoryShardStore();
    private SegmentUpkeep upkeep = new SegmentUpkeep(store, LIMITS);

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void anExpiredSegmentLeavesNoRow(boolean hasDirectory, boolean restarts) {
        seal(1, 4_000);
        if (!hasDirectory) {
            List<byte[]> directory = keys(BlockDirectory.start(0));
            store.write(change -> directory.forEach(key -> change.accept(key, null)));
        }

        assertTrue(expireAll(restarts) > 3);
        assertEquals(0, keys(PostingSegment.start(0)).size());
    }

    @Test
    void blocksAreFoundByTheDirectoryAndNotByAScan() {
        seal(1, 10);
        store.write(change -> change.accept(PostingSegment.start(1), new byte[0]));

        expireAll(false);

        assertEquals(1, keys(PostingSegment.start(0)).size());
    }

    @Test
    void anInterruptedMergeLeavesNoRow() {
        for (int index = 1; index <= 8; index++) {
            seal(index, 200);
        }
        for (int step = 0; step < 10; step++) {
            upkeep.tidy(0, list -> true);
        }
        assertEquals(8, upkeep.list().segments.size());
        assertFalse(keys(BlockDirectory.start(9)).isEmpty());
        upkeep = new SegmentUpkeep(store, LIMITS);

        expireAll(false);

        assertEquals(0, keys(PostingSegment.start(0)).size());
    }

    private void seal(long index, int channels) {
        PostingRow.Writer row = new PostingRow.Writer(index, 1, channels);
        for (int i = 0; i < channels; i++) {
            row.add(text("default:c" + i), new Posting(index, 1, index, 1, text("body")), index - 1, 0);
        }
        byte[] value = row.done();
        store.write(change -> change.accept(Keys.numbered(Keys.ENTRIES, index), value));
        Progress progress = Progress.of(store);
        progress.index = index;
        upkeep.seal(progress);
    }

    /** Returns the number of steps. */
    private int expireAll(boolean restarts) {
        int steps = 0;
        for (; upkeep.tidy(Long.MAX_VALUE, list -> true); steps++) {
            upkeep = restarts ? new SegmentUpkeep(store, LIMITS) : upkeep;
        }
        return steps;
    }

    private List<byte[]> keys(byte[] from) {
        List<byte[]> keys = new ArrayList<>();
        try (Cursor rows = store.ascending(from, Keys.end(Keys.SEGMENTS))) {
            while (rows.next()) {
                keys.add(rows.key());
            }
        }
        return keys;
    }

    private static ByteRange text(String text) {
        return new ByteRange(text.getBytes(UTF_8), 0, text.length());
    }
}
