package dev.skein.systemtests.faults.deletion;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes unique payloads, and finds them in files. Thread-safe. */
final class Payloads {

    private static final String PREFIX = "erasable-";
    private static final int LENGTH = PREFIX.length() + 8;
    private static final int BLOCK_BYTES = 64 << 10;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];

    private final AtomicInteger made = new AtomicInteger();

    String next() {
        return String.format(Locale.ROOT, "%s%08d", PREFIX, made.incrementAndGet());
    }

    /** The payloads in all files below a directory, which a running node may change meanwhile. */
    static Set<String> search(Path directory) throws IOException {
        Set<String> found = new HashSet<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try (InputStream in = Files.newInputStream(file)) {
                    search(in, found);
                    return FileVisitResult.CONTINUE;
                } catch (IOException failed) {
                    return visitFileFailed(file, failed);
                }
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return found;
    }

    private static void search(InputStream in, Set<String> found) throws IOException {
        String overlap = "";
        byte[] block = new byte[BLOCK_BYTES];
        for (int read = in.readNBytes(block, 0, BLOCK_BYTES); read > 0; read = in.readNBytes(block, 0, BLOCK_BYTES)) {
            // Most of a data directory is preallocated and empty.
            if (Arrays.equals(block, ZEROS)) {
                overlap = "";
                continue;
            }
            String text = overlap + new String(block, 0, read, StandardCharsets.ISO_8859_1);
            for (int at = text.indexOf(PREFIX);
                    at >= 0 && at + LENGTH <= text.length();
                    at = text.indexOf(PREFIX, at + 1)) {
                found.add(text.substring(at, at + LENGTH));
            }
            overlap = text.substring(Math.max(0, text.length() - LENGTH));
        }
    }
}
