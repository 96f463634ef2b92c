package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.core.Checks;
import dev.skein.core.Directories;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A backup in a directory. A file lock keeps writers apart. Network and FUSE mounts need not support more than that. */
public record LocalStorage(Path root) implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(LocalStorage.class);
    private static final String LOCK = "lock";
    private static final String NEW_CATALOG = "catalog.new";

    /** What a directory may hold before its first catalog. File systems and storage appliances create the others. */
    private static final Set<String> HARMLESS =
            Set.of(LOCK, NEW_CATALOG, "lost+found", ".snapshot", ".snapshots", ".zfs", ".DS_Store", "@eaDir");

    /** Directories locked by this process. Closing a second channel to a lock file would release its POSIX lock. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    @Override
    public BackupFile file(String directory, String name) {
        return new LocalFile(root.resolve(directory).resolve(name));
    }

    @Override
    public boolean hasDirectory(String directory) {
        return Files.exists(root.resolve(directory));
    }

    @Override
    public Optional<Catalog> catalog() throws IOException {
        if (Files.exists(root.resolve(CATALOG))) {
            return Optional.of(
                    BlockReader.open(new LocalFile(root.resolve(CATALOG)), null).readOnly(Catalog.parser()));
        }
        if (Files.isDirectory(root) && !Files.isReadable(root)) {
            throw new AccessDeniedException(root.toString());
        }
        return Optional.empty();
    }

    @Override
    public Closeable beginWriting() throws IOException {
        create(root);
        Set<String> names = names(root);
        if (!names.contains(CATALOG) && !HARMLESS.containsAll(names)) {
            throw new BackupException(
                    Problem.NOT_A_BACKUP, Checks.text("directory", root, "an empty directory or a Skein backup"));
        }
        restrictToOwner();
        Path realRoot = root.toRealPath();
        if (!LOCKED.add(realRoot)) {
            throw inUse();
        }
        try {
            FileChannel lock = lock();
            return () -> {
                try {
                    lock.close();
                } finally {
                    LOCKED.remove(realRoot);
                }
            };
        } catch (IOException | RuntimeException failed) {
            LOCKED.remove(realRoot);
            throw failed;
        }
    }

    @Override
    public boolean hasLock() {
        return true;
    }

    @Override
    public boolean replaceCatalog(Optional<Catalog> expected, Catalog next) throws IOException {
        BlockWriter.writeFile(new LocalFile(root.resolve(NEW_CATALOG)), List.of(next));
        FileErrors.attempt(
                "rename",
                root.resolve(NEW_CATALOG),
                () -> Files.move(root.resolve(NEW_CATALOG), root.resolve(CATALOG), StandardCopyOption.ATOMIC_MOVE));
        sync(root);
        return true;
    }

    @Override
    public void createDirectory(String directory) {
        create(root.resolve(directory));
        // The root may be a mount point of another account.
        restrictToOwner();
    }

    @Override
    public void syncDirectory(String directory) {
        sync(root.resolve(directory));
    }

    @Override
    public void keepOnly(String directory, Map<String, FileDigest> files) {
        for (String name : names(root.resolve(directory))) {
            if (!files.containsKey(name) && !HARMLESS.contains(name)) {
                LocalFile file = new LocalFile(root.resolve(directory).resolve(name));
                FileErrors.run("delete", file, file::delete);
            }
        }
    }

    @Override
    public void deleteDirectories(Predicate<String> obsolete) {
        for (String directory : names(root)) {
            if (obsolete.test(directory)) {
                keepOnly(directory, Map.of());
                if (names(root.resolve(directory)).isEmpty()) {
                    delete(root.resolve(directory));
                }
            }
        }
        sync(root);
    }

    @Override
    public String toString() {
        return root.toString();
    }

    private FileChannel lock() throws IOException {
        FileChannel lock = FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (FileErrors.attempt("lock", root.resolve(LOCK), () -> lock.tryLock() == null)) {
                throw inUse();
            }
            return lock;
        } catch (RuntimeException failed) {
            lock.close();
            throw failed;
        }
    }

    private void restrictToOwner() {
        try {
            Directories.makePrivate(root);
        } catch (IOException refused) {
            LOG.warn("cannot restrict {} to its owner; check who may read it: {}", root, refused.toString());
        }
    }

    private static void create(Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            FileErrors.attempt("create", directory, () -> Files.createDirectories(directory));
            sync(parent);
        }
    }

    /** Java reports no error number, so a mount without this operation cannot be told from a failing one. */
    private static void sync(Path directory) {
        try {
            Directories.sync(directory);
        } catch (IOException refused) {
            LOG.warn(
                    "cannot sync the directory {}; verify the backup after a power failure: {}",
                    directory,
                    refused.toString());
        }
    }

    private static void delete(Path file) {
        FileErrors.attempt("delete", file, () -> Files.deleteIfExists(file));
    }

    private static Set<String> names(Path directory) {
        return FileErrors.attempt("list", directory, () -> {
            try (Stream<Path> files = Files.list(directory)) {
                return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
            }
        });
    }

    private BackupException inUse() {
        return new BackupException(Problem.IN_USE, "another backup is writing to " + root + "; wait until it ends");
    }
}
