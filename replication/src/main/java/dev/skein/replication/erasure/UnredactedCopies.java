package dev.skein.replication.erasure;

import dev.skein.core.Directories;
import dev.skein.replication.disk.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records that were repaired from another node while their replica was not running, and so must still be redacted. The
 * repair cannot wait: other groups may need the segment to start. Each is an empty file {@code GROUP.INDEX}, so there
 * are at most as many as corrupt records. Thread-safe.
 */
final class UnredactedCopies {

    private static final Pattern NAME = Pattern.compile("(.+)\\.(\\d{1,18})");

    private final Path directory;
    private final Set<Copy> copies = ConcurrentHashMap.newKeySet();

    private record Copy(String group, long index) {}

    UnredactedCopies(Path directory) {
        this.directory = directory;
        File[] files = directory.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            Matcher name = NAME.matcher(file.getName());
            if (name.matches()) {
                copies.add(new Copy(name.group(1), Long.parseLong(name.group(2))));
            }
        }
    }

    /** Durable when it returns. */
    void add(String group, long index) throws IOException {
        Directories.create(directory);
        DurableFiles.write(file(group, index), new byte[0]);
        Directories.sync(directory);
        copies.add(new Copy(group, index));
    }

    List<String> groups() {
        return copies.stream().map(Copy::group).distinct().toList();
    }

    List<Long> of(String group) {
        return copies.stream()
                .filter(copy -> copy.group().equals(group))
                .map(Copy::index)
                .toList();
    }

    void remove(String group, long index) throws IOException {
        copies.remove(new Copy(group, index));
        Files.deleteIfExists(file(group, index));
    }

    void removeAll(String group) throws IOException {
        for (long index : of(group)) {
            remove(group, index);
        }
    }

    private Path file(String group, long index) {
        return directory.resolve(group + "." + index);
    }
}
