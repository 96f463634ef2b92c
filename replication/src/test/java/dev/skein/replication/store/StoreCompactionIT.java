package dev.skein.replication.store;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full compaction reads the whole store, so it must free much of it. */
final class StoreCompactionIT {
    private static final int ROWS = 3_000;

    @Test
    void onlyDeletionsThatFreeSpaceAskForACompaction(@TempDir Path directory) {
        try (RocksStore store = RocksStore.open(directory)) {
            // Three quarters of each value are zeros, which compression removes.
            byte[] random = new byte[2_048];
            new Random(1).nextBytes(random);
            write(store, IntStream.range(0, ROWS), Arrays.copyOf(random, 8_192));
            write(store, IntStream.range(ROWS, 3 * ROWS), null);
            assertEquals(OptionalLong.empty(), store.compactedBytes());

            write(store, IntStream.range(0, ROWS).filter(row -> row < ROWS / 2 || row % 2 == 0), null);
            long estimate = store.compactedBytes().orElseThrow();
            store.compact();

            assertEquals(1, (double) estimate / store.bytesOnDisk(), 0.15);
            assertEquals(OptionalLong.empty(), store.compactedBytes());
        }
    }

    private static void write(RocksStore store, IntStream rows, byte[] value) {
        List<byte[]> keys = rows.mapToObj(Ints::toByteArray).toList();
        store.rows().write(change -> keys.forEach(key -> change.accept(key, value)));
        store.flush();
    }

    @Test
    void aPausedStoreReportsItsBacklogAndCatchesUp(@TempDir Path directory) {
        try (RocksStore store = RocksStore.openPaused(directory)) {
            for (int file = 0; file <= RocksOptions.RUNS_MAX; file++) {
                assertFalse(store.hasCompactionBacklog());
                write(store, IntStream.range(0, 2), new byte[1]);
            }
            assertTrue(store.hasCompactionBacklog());

            store.resumeCompactions();

            eventually(() -> assertFalse(store.hasCompactionBacklog()));
        }
    }
}
