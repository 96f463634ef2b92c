package dev.skein.replication.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FileTree;
import dev.skein.core.ShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksStoreIT extends ShardStoreContract {

    private static final ShardId ONE = new ShardId("default", 1);
    private static final ShardId TWO = new ShardId("default", 2);

    @TempDir
    Path directory;

    private RocksStore rocks;
    private ShardStore store;

    @BeforeEach
    void open() {
        rocks = RocksStore.open(directory.resolve("store"));
        store = rocks.shardStore(ONE);
    }

    @AfterEach
    void close() {
        rocks.close();
    }

    @Override
    ShardStore store() {
        return store;
    }

    @Test
    void shardsDoNotSeeEachOther() {
        ShardStore other = rocks.shardStore(TWO);
        put(store, "a", "1");
        put(other, "a", "2");
        assertArrayEquals(key("1"), store.get(key("a")));
        other.clear();
        assertEquals(List.of("a"), keys(store.ascending(new byte[0], key("z"))));
        assertEquals(List.of(), keys(other.ascending(new byte[0], key("z"))));
    }

    @Test
    void aScanSeesStoredAndGatheredRowsAndLeavesTheBlockCacheAlone() {
        int rows = 500;
        byte[] value = new byte[8 << 10];
        store.write(change -> IntStream.range(0, rows).forEach(i -> change.accept(key("a" + i), value)));
        rocks.flush();
        put(store, "b", "gathered");
        long before = rocks.memoryBytes();
        long half = (long) rows * value.length / 2;

        try (StoreView view = store.view()) {
            assertEquals(rows + 1, keys(view.scan(key("a"), key("z"))).size());
        }
        List<String> scanned = keys(store.scan(key("a"), key("z")));
        assertTrue(rocks.memoryBytes() - before < half);

        assertEquals(keys(store.ascending(key("a"), key("z"))), scanned);
        assertTrue(rocks.memoryBytes() - before > half);
    }

    @Test
    void keepsEverythingThroughAReopen() {
        put(store, "a", "1");
        rocks.close();
        open();
        assertArrayEquals(key("1"), store.get(key("a")));
    }

    @Test
    void aDroppedShardComesBackEmpty() {
        put(store, "a", "1");
        put(rocks.shardStore(TWO), "a", "2");
        rocks.drop(ONE);
        assertNull(rocks.shardStore(ONE).get(key("a")));
        assertArrayEquals(key("2"), rocks.shardStore(TWO).get(key("a")));
    }

    @Test
    void aCrashLeavesSomeEarlierWholeState() throws IOException {
        put(store, "a", "1");
        rocks.flush();
        store.write(change -> {
            change.accept(key("a"), key("2"));
            change.accept(key("b"), key("2"));
        });
        Path image = directory.resolve("image");
        copy(directory.resolve("store"), image);
        try (RocksStore crashed = RocksStore.open(image)) {
            ShardStore found = crashed.shardStore(ONE);
            assertArrayEquals(key("1"), found.get(key("a")));
            assertNull(found.get(key("b")));
        }
    }

    @Test
    void refusesUseAfterClose() {
        StoreView view = store.view();
        view.close();
        rocks.close();
        assertThrows(StoreException.class, () -> store.get(key("a")));
        assertThrows(StoreException.class, () -> store.view());
        assertThrows(StoreException.class, () -> rocks.shardStore(TWO));
        rocks.close();
    }

    @Test
    void saysThatItsFilesAreDamagedAndStartsEmptyAfterAWipe() throws IOException {
        put(store, "a", "1");
        rocks.close();
        Path path = directory.resolve("store");
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.filter(f -> f.getFileName().toString().startsWith("MANIFEST"))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length / 2] ^= 0x40;
                Files.write(file, bytes);
            }
        }
        StoreException damaged = assertThrows(StoreException.class, () -> RocksStore.open(path));
        assertTrue(damaged.damaged(), damaged.getMessage());
        FileTree.delete(path);
        open();
        assertNull(store.get(key("a")));
    }

    @Test
    void aRewriteTakesARemovedKeyOutOfTheManifest() throws IOException {
        put(store, "a", "stays");
        put(store, "user-to-erase", "");
        rocks.flush();
        store.write(change -> change.accept(key("user-to-erase"), null));
        assertTrue(manifests().contains("user-to-erase"));

        StoreRewrites rewrites = new StoreRewrites();
        var done = rewrites.request();
        rewrites.serve(rocks, _ -> true);

        assertTrue(done.isDone());
        assertFalse(manifests().contains("user-to-erase"));
        rocks.close();
        open();
        assertArrayEquals(key("stays"), store.get(key("a")));
    }

    private String manifests() throws IOException {
        StringBuilder all = new StringBuilder();
        try (var files = Files.newDirectoryStream(directory.resolve("store"), "MANIFEST*")) {
            for (Path file : files) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    @Test
    void theManifestDoesNotGrowWithTheNumberOfFlushes() throws IOException {
        // The manifest records the first and last key of each file, so a long key stands in for days of flushes.
        String longKey = "k".repeat(16 << 10);
        for (int flush = 1; flush <= 60; flush++) {
            put(store, longKey, "value " + flush);
            rocks.flush();
            rocks.compact();
        }

        try (Stream<Path> files = Files.list(directory.resolve("store"))) {
            long bytes = files.filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            assertTrue(bytes > 0 && bytes < 1_200_000, "bytes of the manifests: " + bytes);
        }
        rocks.close();
        open();
        assertArrayEquals(key("value 60"), store.get(key(longKey)));
    }

    @Test
    void verifyingFindsRotInRowsAndInTheFilter() throws IOException {
        // Rows this small leave a tenth of the file to the filter.
        store.write(change -> IntStream.range(0, 20_000).forEach(i -> change.accept(key("k" + i), new byte[0])));
        rocks.flush();
        rocks.verify(bytes -> {});
        assertEquals(Optional.empty(), rocks.damage());
        for (int percent = 79; percent < 100; percent += 2) {
            Path copy = directory.resolve("rot-" + percent);
            copy(directory.resolve("store"), copy);
            try (RocksStore rotting = RocksStore.open(copy)) {
                flipInTable(copy, percent);
                rotting.verify(bytes -> {});
                assertTrue(rotting.damage().isPresent(), "rot at " + percent + " % of the file");
            }
        }
    }

    private static void flipInTable(Path store, int percent) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findAny()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 100 * percent] ^= 1;
            Files.write(table, bytes, StandardOpenOption.WRITE);
        }
    }

    @Test
    void staysSmallUnderManyWrites() {
        Random random = new Random(1);
        byte[] value = new byte[200];
        for (int batch = 0; batch < 300; batch++) {
            store.write(change -> {
                for (int i = 0; i < 1000; i++) {
                    random.nextBytes(value);
                    change.accept(Long.toString(random.nextLong(), 36).getBytes(), value.clone());
                }
            });
        }
        long mebibytes = rocks.memoryBytes() >> 20;
        assertTrue(mebibytes <= 24, mebibytes + " MiB of native memory");
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(f -> !f.getFileName().toString().equals("LOCK"))
                    .toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
