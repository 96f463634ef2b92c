package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.backup.store.ObjectStore;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.HashSet;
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

    private static final int CATALOG_BYTES_MAX = 4 << 10;
    private static final int PRELOAD_BYTES_MAX = 1 << 20;

    private final ObjectStore store;
    private ConditionalWrites writes;

    /** All objects, listed once. Files never change, so it can only lack those that were written later. */
    private @Nullable Listing listing;

    public ObjectStorage(ObjectStore store) {
        this.store = store;
        this.writes = new ConditionalWrites(store, false);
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
            if (keys.anyMatch(key -> !key.isEmpty() && !key.equals(ConditionalWrites.PROBE))
                    && catalog().isEmpty()) {
                throw new BackupException(
                        Problem.NOT_A_BACKUP, Checks.text("location", store, "an unused prefix or a Skein backup"));
            }
        }
        writes = ConditionalWrites.probe(store);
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
        return catalog().equals(expected) && writes.writeIf(CATALOG, encoded.bytes(), version);
    }

    @Override
    public void createDirectory(String directory) {}

    @Override
    public void syncDirectory(String directory) {}

    /** Two writers can cut the same bytes into different parts. Each part that may belong to the file therefore stays. */
    @Override
    public void keepOnly(String directory, Map<String, FileDigest> files) throws IOException {
        Listing listing = Listing.of(store, directory + "/");
        // A copy of a directory brings the files of an unfinished increment as whole objects. They are written again.
        for (String key : listing.whole()) {
            if (!listing.partsOf(key).isEmpty()) {
                store.delete(key);
            }
        }
        for (Map.Entry<String, List<Part>> file : listing.parts().entrySet()) {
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
        try (Stream<String> all = store.list("");
                FileThreads threads = new FileThreads("skein-backup-delete", FileThreads.READERS)) {
            List<String> keys = all.filter(
                            key -> key.indexOf('/') > 0 && obsolete.test(key.substring(0, key.indexOf('/'))))
                    .toList();
            threads.forEach(keys, key -> FileErrors.run("delete", this + "/" + key, () -> store.delete(key)));
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }

    private synchronized Listing listing() throws IOException {
        if (listing == null) {
            listing = Listing.of(store, "");
        }
        return listing;
    }

    private record File(ObjectStorage storage, String directory, String name) implements BackupFile {
        @Override
        public Source open(@Nullable FileDigest expected) throws IOException {
            if (expected != null) {
                try {
                    return reader(storage.listing(), expected);
                } catch (NoSuchFileException perhapsWrittenSince) {
                    // Listed again below.
                }
            }
            return reader(Listing.of(storage.store, key()), expected);
        }

        @Override
        public BackupFile preload() throws IOException {
            Optional<String> object = storage.listing().onlyObject(key());
            if (object.isEmpty()) {
                return this;
            }
            byte[] content = storage.store.read(object.get(), 0, PRELOAD_BYTES_MAX);
            return content.length < PRELOAD_BYTES_MAX ? new MemoryFile(toString(), content) : this;
        }

        @Override
        public long size(FileDigest expected) throws IOException {
            try (Source source = open(expected)) {
                return source.size();
            }
        }

        @Override
        public Sink create() {
            return new PartWriter(storage.store, key(), List.of());
        }

        @Override
        public Sink continueAfter(Source read, FileDigest prefix) throws IOException {
            PartWriter writer = new PartWriter(storage.store, key(), ((PartReader) read).parts());
            writer.truncate(prefix);
            return writer;
        }

        @Override
        public String toString() {
            return storage + "/" + key();
        }

        private PartReader reader(Listing listing, @Nullable FileDigest expected) throws IOException {
            ObjectStore store = storage.store;
            try {
                return new PartReader(
                        (part, offset, length) -> store.read(part.key(), offset, length),
                        Part.chain(listing.partsOf(key()), expected));
            } catch (NoSuchFileException noParts) {
                if (expected == null || !listing.whole().contains(key())) {
                    throw noParts;
                }
                return new PartReader(
                        (part, offset, length) -> store.read(key(), offset, length),
                        Part.chain(List.of(new Part(key(), Part.START, expected)), expected));
            }
        }

        private String key() {
            return directory + "/" + name;
        }
    }
}
