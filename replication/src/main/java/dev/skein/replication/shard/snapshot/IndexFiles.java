package dev.skein.replication.shard.snapshot;

import dev.skein.core.Directories;
import dev.skein.core.ShardId;
import dev.skein.replication.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's message index as immutable files beside its snapshots. From feature level 2 on a snapshot holds only the
 * state that does not grow with history; these files hold the rest, and each snapshot adds only what is new.
 *
 * <p>There is no manifest. A snapshot is complete when files that are not newer than it cover all entries up to its
 * index. They may overlap, and they may come from different replicas. Thread-safe.
 */
public final class IndexFiles {

    /** Inside the group's directory. */
    public static final String DIRECTORY = "index";

    private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);

    /** The entries with {@code from < index <= to}, and the file that has their rows unless it is missing. */
    record Piece(long from, long to, Optional<IndexFile> file) {}

    private final ShardId shard;
    private final Path directory;
    private final Path snapshots;
    private volatile boolean incomplete;

    /** The files of a shard whose snapshots are the directories {@code snapshot/snapshot_*} of a group's directory. */
    public IndexFiles(ShardId shard, Path groupDirectory) {
        this.shard = shard;
        this.directory = groupDirectory.resolve(DIRECTORY);
        this.snapshots = groupDirectory.resolve("snapshot");
    }

    /** Whether a snapshot needs index files, as far as its unverified header says. */
    public static boolean areNeededBy(Path snapshot) {
        return SnapshotFile.indexedUpTo(snapshot).isPresent();
    }

    /** The names of the files that a snapshot here needs, oldest entries first. */
    public List<String> namesFor(Path snapshot) throws IOException {
        return require(SnapshotFile.indexedUpTo(snapshot).orElse(0), 0).stream()
                .map(IndexFile::name)
                .toList();
    }

    /**
     * Where a file is that another replica asks for.
     *
     * @param verified it is read first, and deleted if it is corrupt
     */
    public Path serve(String name, boolean verified) throws IOException {
        IndexFile file = parse(name);
        if (verified) {
            verify(file);
        }
        return path(file);
    }

    /** Those of another replica's files that have entries which a snapshot needs and no file here has. */
    public List<String> lacking(Path snapshot, List<String> offered) throws IOException {
        List<Piece> holes = cover(SnapshotFile.indexedUpTo(snapshot).orElse(0)).stream()
                .filter(piece -> piece.file().isEmpty())
                .toList();
        List<String> lacking = new ArrayList<>();
        for (String name : offered) {
            IndexFile file = parse(name);
            if (holes.stream().anyMatch(hole -> hole.from() < file.to() && file.from() < hole.to())) {
                lacking.add(name);
            }
        }
        return lacking;
    }

    /** Verifies a synced copy of another replica's file and moves it here. */
    public void add(String name, Path copy) throws IOException {
        IndexFile file = parse(name);
        IndexFileFormat.verify(copy, shard, file);
        install(file, copy);
    }

    /**
     * Reads the files of the newest snapshot again. A corrupt one is deleted, and written again from the store.
     *
     * @param pace told of bytes read; may block
     * @return how many were corrupt or missing
     */
    public int scrub(LongConsumer pace) throws IOException {
        int found = 0;
        for (Piece piece : cover(newestPoint())) {
            try {
                IndexFile file = piece.file().orElseThrow(() -> missing(piece));
                verify(file);
                pace.accept(bytes(file));
            } catch (SnapshotDamagedException corrupt) {
                // A newer snapshot may have made the file unnecessary.
                if (!isComplete(newestPoint())) {
                    incomplete = true;
                    found++;
                }
            }
        }
        return found;
    }

    /** Whether a file was found missing or corrupt since the last call. */
    public boolean takeIncomplete() {
        boolean was = incomplete;
        incomplete = false;
        return was;
    }

    private long newestPoint() throws IOException {
        return snapshotPoints().stream().max(Long::compare).orElse(0L);
    }

    private boolean isComplete(long point) throws IOException {
        return cover(point).stream().allMatch(piece -> piece.file().isPresent());
    }

    /** The files for the entries above {@code after} in a snapshot at a point. */
    List<IndexFile> require(long point, long after) throws IOException {
        List<IndexFile> files = new ArrayList<>();
        for (Piece piece : cover(point)) {
            if (piece.to() > after) {
                incomplete |= piece.file().isEmpty();
                files.add(piece.file().orElseThrow(() -> missing(piece)));
            }
        }
        return files;
    }

    private SnapshotDamagedException missing(Piece piece) {
        return new SnapshotDamagedException(
                "index files of " + shard + ": none has entries " + (piece.from() + 1) + " to " + piece.to());
    }

    /** All entries up to a point in ascending pieces. Of files that overlap, the newest and then the widest counts. */
    List<Piece> cover(long point) throws IOException {
        PriorityQueue<IndexFile> below = new PriorityQueue<>(Comparator.comparingLong(file -> -file.to()));
        list().stream().filter(file -> file.asOf() <= point).forEach(below::add);
        PriorityQueue<IndexFile> reaching = new PriorityQueue<>(
                Comparator.<IndexFile>comparingLong(file -> -file.asOf()).thenComparingLong(IndexFile::from));
        List<Piece> pieces = new ArrayList<>();
        for (long end = point; end > 0; end = pieces.getLast().from()) {
            while (!below.isEmpty() && below.element().to() >= end) {
                reaching.add(below.remove());
            }
            while (!reaching.isEmpty() && reaching.element().from() >= end) {
                reaching.remove();
            }
            Optional<IndexFile> file = Optional.ofNullable(reaching.poll());
            long nextBelow = below.isEmpty() ? 0 : below.element().to();
            pieces.add(new Piece(file.map(IndexFile::from).orElse(nextBelow), end, file));
        }
        Collections.reverse(pieces);
        return pieces;
    }

    /** Deletes the files that no snapshot here needs. Newer files belong to one that is being written or copied. */
    synchronized void deleteUnused() throws IOException {
        List<Long> points = snapshotPoints();
        if (points.isEmpty()) {
            return;
        }
        // Listed first: a file that arrives later was not considered below.
        List<IndexFile> candidates = list();
        Set<IndexFile> used = new HashSet<>();
        for (long point : points) {
            cover(point).forEach(piece -> piece.file().ifPresent(used::add));
        }
        for (IndexFile file : candidates) {
            if (file.asOf() <= Collections.max(points) && !used.contains(file)) {
                Files.deleteIfExists(path(file));
            }
        }
    }

    void verify(IndexFile file) throws IOException {
        try {
            IndexFileFormat.verify(path(file), shard, file);
        } catch (SnapshotDamagedException corrupt) {
            if (Files.deleteIfExists(path(file))) {
                LOG.warn("shard {}: {}; it is deleted and written again", shard, corrupt.getMessage());
            }
            incomplete = true;
            throw corrupt;
        }
    }

    /** Where the next file is written before it has a name. One writer at a time. */
    Path unfinished() throws IOException {
        return Directories.create(directory).resolve("unfinished");
    }

    void install(IndexFile file, Path synced) throws IOException {
        Directories.create(directory);
        DurableFiles.replace(synced, path(file));
    }

    ShardId shard() {
        return shard;
    }

    Path path(IndexFile file) {
        return directory.resolve(file.name());
    }

    long bytes(IndexFile file) {
        return path(file).toFile().length();
    }

    private List<IndexFile> list() throws IOException {
        return children(directory).stream()
                .flatMap(file -> IndexFile.parse(file.getFileName().toString()).stream())
                .toList();
    }

    /** Older snapshots stay while another replica copies them. */
    private List<Long> snapshotPoints() throws IOException {
        return snapshotDirectories().stream()
                .map(SnapshotFile::indexedUpTo)
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong)
                .toList();
    }

    List<Path> snapshotDirectories() throws IOException {
        return children(snapshots).stream()
                .filter(snapshot -> snapshot.getFileName().toString().startsWith("snapshot_"))
                .toList();
    }

    private static List<Path> children(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.toList();
        }
    }

    private static IndexFile parse(String name) throws IOException {
        return IndexFile.parse(name)
                .orElseThrow(() -> new IOException("index file: " + name + " (expected: FROM-TO-ASOF.idx)"));
    }
}
