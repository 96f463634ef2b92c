package dev.skein.core.testing;

import dev.skein.core.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Unused paths for fixtures that have no {@code @TempDir} and seldom write. All are deleted when the JVM exits. */
public final class ScratchPaths {
    private static final Path ROOT = createRoot();
    private static final AtomicLong COUNT = new AtomicLong();

    private ScratchPaths() {}

    /** A path that does not exist yet. */
    public static Path next() {
        return ROOT.resolve(Long.toString(COUNT.incrementAndGet()));
    }

    private static Path createRoot() {
        try {
            Path root = Files.createTempDirectory("skein-scratch");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(root)));
            return root;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void delete(Path root) {
        try {
            FileTree.delete(root);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
