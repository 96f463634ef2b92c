package dev.skein.replication.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import dev.skein.core.ShardId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BlobFilesIT {
    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final int ROWS = 500;

    @TempDir
    private Path directory;

    private RocksStore store;
    private ShardStore shard;

    enum Damage {
        FLIPPED,
        TRUNCATED,
        MISSING
    }

    @BeforeEach
    void open() {
        store = RocksStore.openPaused(directory);
        shard = store.shardStore(SHARD);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void onlyFormatSevenUsesThem() throws IOException {
        store.enableBlobs();
        put(IntStream.range(0, ROWS));
        assertEquals(List.of(), blobFiles());

        upgrade();
        put(IntStream.range(ROWS, 2 * ROWS));
        assertEquals(1, blobFiles().size());
        assertTrue(store.bytesOnDisk() > 2L * ROWS * value(0).length);

        close();
        open();
        assertRows(IntStream.range(0, 2 * ROWS));
    }

    @Test
    void aDeadFileIsDeletedAndTheOthersAreNotCopied() throws IOException {
        upgrade();
        put(IntStream.range(0, 2 * ROWS));
        put(IntStream.range(2 * ROWS, 3 * ROWS));
        List<Path> before = blobFiles();
        assertEquals(OptionalLong.empty(), store.compactedBytes());

        remove(IntStream.rangeClosed(0, 2 * ROWS));
        store.reclaim();

        assertEquals(before.subList(1, 2), blobFiles());
        assertEquals(OptionalLong.empty(), store.compactedBytes());
        assertRows(IntStream.range(2 * ROWS + 1, 3 * ROWS));
    }

    @Test
    void filesThatAreMostlyGarbageAreRewrittenOnce() throws IOException {
        upgrade();
        put(IntStream.range(0, 4 * ROWS));
        long full = store.bytesOnDisk();
        remove(IntStream.range(0, 4 * ROWS).filter(row -> row % 4 != 0));
        store.reclaim();

        long estimate = store.compactedBytes().orElseThrow();
        store.reclaim();

        assertEquals(0.25, (double) store.bytesOnDisk() / full, 0.02);
        assertEquals(1, (double) estimate / store.bytesOnDisk(), 0.02);
        assertRows(IntStream.range(0, ROWS).map(row -> 4 * row));

        List<Path> rewritten = blobFiles();
        put(IntStream.range(4 * ROWS, 6 * ROWS));
        remove(IntStream.range(4 * ROWS, 6 * ROWS));
        store.reclaim();
        assertEquals(rewritten, blobFiles());
    }

    @Test
    void theSmallFilesOfAQuietNodeAreMerged() throws IOException {
        upgrade();
        store.resumeCompactions();
        int flushes = 300;
        for (int row = 0; row < flushes; row++) {
            put(IntStream.of(row));
        }

        store.reclaim();

        assertEquals(1, blobFiles().size());
        assertRows(IntStream.range(0, flushes));
    }

    @Test
    void aSmallStoreKeepsAtMostSixteenFiles() throws IOException {
        upgrade();
        store.resumeCompactions();
        put(IntStream.range(0, ROWS));
        int flushes = 40;
        for (int flush = 1; flush <= flushes; flush++) {
            put(IntStream.of(ROWS + flush - 1));
            store.reclaim();
            assertEquals(1 + flush % 16, blobFiles().size());
        }
        assertRows(IntStream.range(0, ROWS + flushes));
    }

    @Test
    void largerTableFilesWaitForMoreSmallFiles() {
        assertFalse(new BlobFiles.Usage(100, 1 << 20, 0).needsRewrite(100 << 20));
        assertTrue(new BlobFiles.Usage(102, 1 << 20, 0).needsRewrite(100 << 20));
        assertFalse(new BlobFiles.Usage(256, 1 << 20, 0).needsRewrite(1L << 40));
        assertTrue(new BlobFiles.Usage(257, 1 << 20, 0).needsRewrite(1L << 40));
    }

    @Test
    void aDroppedShardFreesItsFiles() throws IOException {
        upgrade();
        put(IntStream.range(0, ROWS));
        store.drop(SHARD);
        store.flush();

        store.reclaim();

        assertEquals(List.of(), blobFiles());
    }

    @Test
    void erasureTakesARemovedRowOutOfAFileThatIsOtherwiseLive() throws IOException {
        upgrade();
        put(IntStream.range(0, ROWS));
        remove(IntStream.of(7));
        assertTrue(anyFileHolds(7));

        StoreRewrites rewrites = new StoreRewrites();
        var erased = rewrites.request();
        rewrites.serve(store, bytes -> true);

        assertTrue(erased.isDone());
        assertFalse(anyFileHolds(7));
        assertTrue(anyFileHolds(8));
    }

    @ParameterizedTest
    @EnumSource
    void aScrubFindsDamageAndAReadNeverReturnsIt(Damage damage) throws IOException {
        upgrade();
        put(IntStream.range(0, ROWS));
        store.verify(bytes -> {});
        assertEquals(Optional.empty(), store.damage());
        close();

        Path file = blobFiles().get(0);
        byte[] bytes = Files.readAllBytes(file);
        int inLastRow = bytes.length - value(0).length / 2;
        bytes[inLastRow] ^= 1;
        switch (damage) {
            case FLIPPED -> Files.write(file, bytes);
            case TRUNCATED -> Files.write(file, Arrays.copyOf(bytes, inLastRow));
            case MISSING -> Files.delete(file);
        }
        open();

        store.verify(read -> {});
        assertTrue(store.damage().isPresent());
        assertTrue(assertThrows(StoreException.class, () -> shard.get(Ints.toByteArray(ROWS - 1)))
                .damaged());
    }

    private void upgrade() {
        shard.journalHeads();
        store.enableBlobs();
    }

    private void put(IntStream rows) {
        int[] all = rows.toArray();
        shard.write(change -> IntStream.of(all).forEach(row -> change.accept(Ints.toByteArray(row), value(row))));
        store.flush();
    }

    private void remove(IntStream rows) {
        int[] all = rows.toArray();
        shard.write(change -> IntStream.of(all).forEach(row -> change.accept(Ints.toByteArray(row), null)));
        store.flush();
    }

    private void assertRows(IntStream rows) {
        rows.forEach(row -> assertArrayEquals(value(row), shard.get(Ints.toByteArray(row))));
    }

    private static byte[] value(int row) {
        byte[] incompressible = new byte[4 << 10];
        new Random(row).nextBytes(incompressible);
        return ByteBuffer.wrap(incompressible)
                .put(text(row).getBytes(ISO_8859_1))
                .array();
    }

    private static String text(int row) {
        return "the value of row " + row + ".";
    }

    private boolean anyFileHolds(int row) throws IOException {
        for (Path file : blobFiles()) {
            if (Files.readString(file, ISO_8859_1).contains(text(row))) {
                return true;
            }
        }
        return false;
    }

    private List<Path> blobFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".blob"))
                    .sorted()
                    .toList();
        }
    }
}
