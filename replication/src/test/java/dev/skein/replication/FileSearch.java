package dev.skein.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Searches files for a text, like {@code grep -rl}. The files may be in use. */
public final class FileSearch {

    private FileSearch() {}

    /**
     * The files at or below a path that contain an ASCII text. A running log moves records to later segments, so files
     * are read in the order of their names, and those that appear meanwhile are read too.
     */
    public static List<Path> containing(Path path, String text) {
        if (!Files.isDirectory(path)) {
            return content(path).contains(text) ? List.of(path) : List.of();
        }
        List<Path> found = new ArrayList<>();
        for (String name = nameAfter(path, ""); name != null; name = nameAfter(path, name)) {
            found.addAll(containing(path.resolve(name), text));
        }
        return found;
    }

    private static String nameAfter(Path directory, String previous) {
        String[] names = directory.toFile().list();
        return names == null ? null : new TreeSet<>(List.of(names)).higher(previous);
    }

    private static String content(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException deleted) {
            return "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
