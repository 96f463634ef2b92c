package dev.skein.replication.nodelog.index;

import dev.skein.core.Directories;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The log's segment files by number, and how much of each is still live. Thread-safe. */
public final class Segments {

    private static final Pattern NAME = Pattern.compile("(\\d{8,10})\\.log");

    /** Files kept open for reading. A read of any other segment opens its file and closes the earliest opened. */
    static final int OPEN_FILES_MAX = 64;

    private final Path directory;
    private final Set<Segment> open = new LinkedHashSet<>();

    /** Segments that the log index knows and whose files are gone or have another size; none may hold live records. */
    private final Map<Integer, Segment> changedSinceSave = new ConcurrentHashMap<>();

    /** Deleted segments that the log index may still know. */
    private final Set<Integer> deleted = ConcurrentHashMap.newKeySet();

    private final ConcurrentSkipListMap<Integer, Segment> byNumber = new ConcurrentSkipListMap<>();

    public Segments(Path directory) {
        this.directory = directory;
    }

    public Path directory() {
        return directory;
    }

    public Path path(int number) {
        return directory.resolve(String.format("%08d.log", number));
    }

    /** Takes the files of the directory in; their sizes are what the files say. */
    public void list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    add(Integer.parseInt(name.group(1)), Files.size(file));
                }
            }
        }
    }

    public Segment add(int number, long bytes) {
        Segment segment = new Segment(number, path(number), bytes, this::opened);
        byNumber.put(number, segment);
        return segment;
    }

    private void opened(Segment segment) {
        Segment evicted = null;
        synchronized (open) {
            if (open.add(segment) && open.size() > OPEN_FILES_MAX) {
                evicted = open.iterator().next();
                open.remove(evicted);
            }
        }
        if (evicted != null) {
            evicted.reopen();
        }
    }

    /** Takes over what the log index knows of a segment. */
    void restore(int number, Segment.Usage usage) {
        Segment segment = byNumber.get(number);
        if (segment == null) {
            segment = new Segment(number, path(number), 0);
            deleted.add(number);
        }
        segment.restore(usage);
        if (segment.bytes() != usage.bytes()) {
            changedSinceSave.put(number, segment);
        }
    }

    /** After the replay: a segment that still has live records although its file is gone or has another size. */
    public Optional<Segment> takeLost() {
        Optional<Segment> lost = changedSinceSave.values().stream()
                .filter(segment -> segment.liveBytes() != 0)
                .findAny();
        changedSinceSave.clear();
        return lost;
    }

    /** Adds what changed among the segments below a number; the result is to be run once the batch is written. */
    Runnable save(IndexStore.Batch batch, int below) {
        Map<Segment, Segment.Usage> changed = new HashMap<>();
        for (Segment segment : between(0, below)) {
            Segment.Usage usage = segment.usage();
            if (!segment.isSavedAs(usage) && !changedSinceSave.containsKey(segment.number())) {
                changed.put(segment, usage);
                batch.putSegment(segment.number(), usage);
            }
        }
        // Until the replay ends, a start must be able to find out again that such a segment was lost.
        List<Integer> gone = deleted.stream()
                .filter(number -> !changedSinceSave.containsKey(number))
                .toList();
        gone.forEach(batch::deleteSegment);
        changedSinceSave
                .values()
                .forEach(segment -> batch.putSegment(segment.number(), new Segment.Usage(-1, segment.liveBytes(), 0)));
        return () -> {
            changed.forEach(Segment::savedAs);
            gone.forEach(deleted::remove);
        };
    }

    /** The segments with {@code from <= number < to}, ascending. */
    Collection<Segment> between(int from, int to) {
        return byNumber.subMap(from, Math.max(from, to)).values();
    }

    /** All but the newest, ascending. */
    public List<Segment> sealed() {
        return List.copyOf(between(0, newest().map(Segment::number).orElse(0)));
    }

    public Optional<Segment> before(Segment segment) {
        return Optional.ofNullable(byNumber.lowerEntry(segment.number())).map(Map.Entry::getValue);
    }

    public Optional<Segment> after(Segment segment) {
        return Optional.ofNullable(byNumber.higherEntry(segment.number())).map(Map.Entry::getValue);
    }

    public @Nullable Segment get(int number) {
        return byNumber.get(number);
    }

    public Collection<Segment> all() {
        return byNumber.values();
    }

    public Optional<Segment> oldest() {
        return Optional.ofNullable(byNumber.firstEntry()).map(entry -> entry.getValue());
    }

    public Optional<Segment> newest() {
        return Optional.ofNullable(byNumber.lastEntry()).map(entry -> entry.getValue());
    }

    /** Deletes a segment's file, durably. */
    public void delete(Segment segment) throws IOException {
        byNumber.remove(segment.number());
        deleted.add(segment.number());
        segment.close();
        Files.delete(segment.path());
        Directories.sync(directory);
    }

    public long bytes() {
        return byNumber.values().stream().mapToLong(Segment::bytes).sum();
    }

    /** A live record is at this position. */
    void keep(long position, int frameBytes) {
        Segment segment = byNumber.get(Positions.segment(position));
        if (segment != null) {
            segment.keep(frameBytes);
        }
    }

    /** The record at this position is live no more. */
    void release(long position, int frameBytes) {
        int number = Positions.segment(position);
        Segment segment = byNumber.getOrDefault(number, changedSinceSave.get(number));
        if (segment != null) {
            segment.release(Positions.offset(position), frameBytes);
        }
    }

    void close() {
        byNumber.values().forEach(Segment::close);
    }
}
