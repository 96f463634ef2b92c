package dev.skein.cli.transfer;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Groups lines by room. They stay in memory while the heap has space, and otherwise all go to temporary files that only
 * their owner can read. Memory then holds one of the files at a time. Used by one thread.
 */
final class Spool implements AutoCloseable {

    private static final int FILES = 64;

    private final Path directory = Files.createTempDirectory("skein-import");
    private final Map<Path, BufferedWriter> writers = new TreeMap<>();
    private final Thread onSignal = new Thread(this::delete);
    private final BooleanSupplier isHeapFull;
    private final List<Line> held = new ArrayList<>();

    Spool() throws IOException {
        Runtime jvm = Runtime.getRuntime();
        this(() -> jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 8);
    }

    Spool(BooleanSupplier isHeapFull) throws IOException {
        this.isHeapFull = isHeapFull;
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    void add(Line line) {
        held.add(line);
        if (!writers.isEmpty() || isHeapFull.getAsBoolean()) {
            held.forEach(this::write);
            held.clear();
        }
    }

    private void write(Line line) {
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
        passOn(each);
        for (Map.Entry<Path, BufferedWriter> file : writers.entrySet()) {
            file.getValue().close();
            JsonLines.read(file.getKey(), held::add);
            passOn(each);
        }
    }

    /** The largest room comes first, so that it does not run alone at the end. */
    private void passOn(Consumer<List<Line>> each) {
        Map<String, List<Line>> rooms = held.stream().collect(Collectors.groupingBy(Line::room));
        held.clear();
        rooms.values().stream()
                .sorted(Comparator.comparingInt(room -> -room.size()))
                .forEach(each);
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
