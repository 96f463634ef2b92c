package dev.skein.replication;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Searches files for a text, like {@code grep -rl}. The files may be in use. */
public final class FileSearch {

    private FileSearch() {}

    /** The files at or below a path that contain an ASCII text. */
    public static List<Path> containing(Path path, String text) {
        List<Path> found = new ArrayList<>();
        File[] children = path.toFile().listFiles();
        if (children != null) {
            for (File child : children) {
                found.addAll(containing(child.toPath(), text));
            }
        } else if (content(path).contains(text)) {
            found.add(path);
        }
        return found;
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
