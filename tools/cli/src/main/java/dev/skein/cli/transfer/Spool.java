package dev.skein.cli.transfer;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Groups lines by room through temporary files that only their owner can read. The input may come in any order, and
 * memory holds one of the files at a time. Used by one thread.
 */
final class Spool implements AutoCloseable {

    private static final int FILES = 64;

    private final Path directory = Files.createTempDirectory("skein-import");
    private final Map<Path, BufferedWriter> writers = new TreeMap<>();
    private final Thread onSignal = new Thread(this::delete);

    Spool() throws IOException {
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    void add(Line line) {
        try {
            Path file =
                    directory.resolve(Integer.toString(Math.floorMod(line.room().hashCode(), FILES)));
            BufferedWriter writer = writers.get(file);
            if (writer == null) {
                writer = Files.newBufferedWriter(file);
                writers.put(file, writer);
            }
            writer.append(Line.text(line)).append('\n');
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Passes on the lines of each room, in the order in which they came. */
    void forEachRoom(Consumer<List<Line>> each) throws IOException {
        for (Map.Entry<Path, BufferedWriter> file : writers.entrySet()) {
            file.getValue().close();
            Map<String, List<Line>> rooms = new TreeMap<>();
            JsonLines.read(
                    file.getKey(),
                    line -> rooms.computeIfAbsent(line.room(), _ -> new ArrayList<>())
                            .add(line));
            rooms.values().forEach(each);
        }
    }

    @Override
    public void close() throws IOException {
        Runtime.getRuntime().removeShutdownHook(onSignal);
        try {
            for (BufferedWriter writer : writers.values()) {
                writer.close();
            }
        } finally {
            delete();
        }
    }

    private void delete() {
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
