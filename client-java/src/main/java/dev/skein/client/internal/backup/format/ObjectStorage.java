package dev.skein.client.internal.backup.format;

import dev.skein.client.backup.BackupException;
import dev.skein.client.backup.BackupException.Problem;
import dev.skein.client.backup.ObjectStore;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A backup in an object store. It needs no lock, so a killed writer delays nobody and a paused one harms nobody: files
 * consist of immutable {@link Part}s, and a conditional write of the catalog decides which writer's files count.
 */
public final class ObjectStorage implements Storage {
    private static final String PROBE = "probe";
    private static final int CATALOG_BYTES_MAX = 4 << 10;

    private final ObjectStore store;

    // The last directory whose sizes were checked.
    private String listed = "";
    private Map<String, List<Part>> listing = Map.of();

    public ObjectStorage(ObjectStore store) {
        this.store = store;
    }

    @Override
    public BackupFile file(String directory, String name) {
        return new File(this, directory, name);
    }

    @Override
    public boolean hasDirectory(String directory) throws IOException {
        try (Stream<String> keys = store.list(directory + "/")) {
            return keys.findAny().isPresent();
        }
    }

    @Override
    public Optional<Catalog> catalog() throws IOException {
        try {
            return Optional.of(BlockReader.open(
                            new MemoryFile(this + "/" + CATALOG, store.read(CATALOG, 0, CATALOG_BYTES_MAX)), null)
                    .readOnly(Catalog.parser()));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    @Override
    public Closeable beginWriting() throws IOException {
        try (Stream<String> keys = store.list("")) {
            // Consoles show an object with the prefix itself as its key as a folder.
            if (keys.anyMatch(key -> !key.isEmpty() && !key.equals(PROBE))
                    && catalog().isEmpty()) {
                throw new BackupException(
                        Problem.NOT_A_BACKUP, Checks.text("location", store, "an unused prefix or a Skein backup"));
            }
        }
        // Some stores ignore conditions without an error.
        byte[] probe = {0};
        store.write(PROBE, probe);
        if (store.writeIf(PROBE, probe, Optional.empty()) || store.writeIf(PROBE, probe, Optional.of("\"0\""))) {
            throw new IOException(
                    "the store ignores conditional writes (expected: support for If-Match and If-None-Match)");
        }
        return () -> {};
    }

    @Override
    public boolean hasLock() {
        return false;
    }

    @Override
    public boolean replaceCatalog(Optional<Catalog> expected, Catalog next) throws IOException {
        MemoryFile encoded = new MemoryFile(CATALOG, new byte[0]);
        BlockWriter.writeFile(encoded, List.of(next));
        // A catalog never returns to an earlier content, so this version cannot be newer than what is compared.
        Optional<String> version = store.version(CATALOG);
        return catalog().equals(expected) && store.writeIf(CATALOG, encoded.bytes(), version);
    }

    @Override
    public void createDirectory(String directory) {}

    @Override
    public void syncDirectory(String directory) {}

    /** Two writers can cut the same bytes into different parts. Each part that may belong to the file therefore stays. */
    @Override
    public void keepOnly(String directory, Map<String, FileDigest> files) throws IOException {
        for (Map.Entry<String, List<Part>> file :
                Part.list(store, directory + "/").entrySet()) {
            Set<FileDigest> needed = new HashSet<>();
            Optional.ofNullable(files.get(file.getKey().substring(directory.length() + 1)))
                    .ifPresent(needed::add);
            for (Part part : file.getValue().stream()
                    .sorted(Comparator.comparingLong(each -> -each.to().getBytes()))
                    .toList()) {
                if (needed.contains(part.to())) {
                    needed.add(part.from());
                } else {
                    store.delete(part.key());
                }
            }
        }
    }

    @Override
    public void deleteDirectories(Predicate<String> obsolete) throws IOException {
        try (Stream<String> all = store.list("")) {
            for (Iterator<String> keys = all.iterator(); keys.hasNext(); ) {
                String key = keys.next();
                int slash = key.indexOf('/');
                if (slash > 0 && obsolete.test(key.substring(0, slash))) {
                    store.delete(key);
                }
            }
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }

    private synchronized Map<String, List<Part>> listing(String directory) throws IOException {
        if (!listed.equals(directory)) {
            listing = Part.list(store, directory + "/");
            listed = directory;
        }
        return listing;
    }

    private record File(ObjectStorage storage, String directory, String name) implements BackupFile {
        @Override
        public Source open(@Nullable FileDigest expected) throws IOException {
            return reader(Part.list(storage.store, key() + "/"), expected);
        }

        @Override
        public long size(FileDigest expected) throws IOException {
            return reader(storage.listing(directory), expected).size();
        }

        @Override
        public Sink create() {
            return new PartWriter(storage.store, key(), List.of());
        }

        @Override
        public String toString() {
            return storage + "/" + key();
        }

        private PartReader reader(Map<String, List<Part>> parts, @Nullable FileDigest expected) throws IOException {
            return new PartReader(storage.store, Part.chain(parts.getOrDefault(key(), List.of()), expected));
        }

        private String key() {
            return directory + "/" + name;
        }
    }
}
