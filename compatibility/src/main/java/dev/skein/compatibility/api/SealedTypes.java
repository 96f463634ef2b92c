package dev.skein.compatibility.api;

import dev.skein.client.SkeinClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The public client's sealed types. Each line holds all subtypes, so a new subtype removes the recorded line. It would
 * break an exhaustive switch, and japicmp does not report it.
 */
final class SealedTypes {
    private SealedTypes() {}

    static SortedSet<String> all() throws IOException, ClassNotFoundException {
        Path location = Path.of(URI.create(SkeinClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        if (Files.isDirectory(location)) {
            return below(location);
        }
        try (FileSystem jar = FileSystems.newFileSystem(location)) {
            return below(jar.getPath("/"));
        }
    }

    private static SortedSet<String> below(Path root) throws IOException, ClassNotFoundException {
        SortedSet<String> lines = new TreeSet<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (String file : files.map(each -> root.relativize(each).toString())
                    .filter(each -> each.endsWith(".class") && !each.contains("/internal/"))
                    .toList()) {
                String name = file.replace(".class", "").replace('/', '.');
                Class<?> type = Class.forName(name, false, SkeinClient.class.getClassLoader());
                if (type.isSealed() && !type.isEnum()) {
                    Stream<String> subtypes =
                            Arrays.stream(type.getPermittedSubclasses()).map(Class::getSimpleName);
                    lines.add(name + " permits " + subtypes.sorted().toList());
                }
            }
        }
        return lines;
    }
}
