package dev.skein.replication.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreRewritesTest {
    private static final byte[] KEY = {1};

    @Test
    void aRemovedRowLeavesTheFilesOnceNoViewSeesItAndTheDiskHasRoom(@TempDir Path directory) throws IOException {
        StoreRewrites rewrites = new StoreRewrites();
        try (RocksStore store = RocksStore.openSmall(directory)) {
            store.rows().write(change -> change.accept(KEY, "a secret".getBytes(UTF_8)));
            store.flush();
            CompletableFuture<Void> first;
            try (StoreView view = store.rows().view()) {
                store.rows().write(change -> change.accept(KEY, null));
                first = rewrites.request();
                assertSame(first, rewrites.request());
                rewrites.serve(store, bytes -> true);
                assertNotNull(view.get(KEY));
            }
            rewrites.serve(store, bytes -> false);
            assertFalse(first.isDone());
            assertTrue(tables(directory).contains("a secret"));

            CompletableFuture<Void> later = rewrites.request();
            rewrites.serve(store, bytes -> true);
            assertTrue(first.isDone());
            assertFalse(later.isDone());
            assertFalse(tables(directory).contains("a secret"));
        }
    }

    private static String tables(Path directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path file : files) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }
}
