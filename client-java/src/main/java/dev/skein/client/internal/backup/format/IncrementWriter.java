package dev.skein.client.internal.backup.format;

import com.google.protobuf.MessageLite;
import dev.skein.client.backup.BackupException;
import dev.skein.client.backup.BackupException.Problem;
import dev.skein.core.Checks;
import dev.skein.core.Directories;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds an increment to a backup, and holds the directory's lock until it is closed. Nothing refers to the new files
 * until {@link #commit} renames the catalog, so a failure at any point leaves the earlier increments as they were.
 */
public final class IncrementWriter implements AutoCloseable {

    private static final String LOCK = "lock";
    private static final String NEW_CATALOG = "catalog.new";

    /** What a directory may hold before its first catalog. */
    private static final Set<String> HARMLESS = Set.of(LOCK, NEW_CATALOG, "lost+found");

    /** Directories locked by this process. Closing a second channel to a lock file would release its POSIX lock. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final Path realRoot;
    private final FileChannel lock;
    private final BackupDirectory backup;

    private IncrementWriter(Path realRoot, FileChannel lock, BackupDirectory backup) {
        this.realRoot = realRoot;
        this.lock = lock;
        this.backup = backup;
    }

    /** Begins the next increment, or continues an unfinished one. A new directory is readable by its owner only. */
    public static IncrementWriter open(Path root, String clusterId) {
        try {
            prepare(root);
            Path realRoot = root.toRealPath();
            if (!LOCKED.add(realRoot)) {
                throw inUse(root);
            }
            try {
                return lock(root, realRoot, clusterId);
            } catch (IOException | RuntimeException failed) {
                LOCKED.remove(realRoot);
                throw failed;
            }
        } catch (IOException failed) {
            throw FileErrors.unwritable(root, failed);
        }
    }

    /** The increments that were complete before this one. */
    public BackupDirectory earlier() {
        return backup;
    }

    public Path shardFile(String namespace, int shard) {
        return backup.nextDirectory().resolve(Increment.fileName(namespace, shard));
    }

    /** Writes the file of API keys and revocations durably. */
    public FileDigest writeKeys(Stream<Keys> pages) {
        try (BlockWriter writer = BlockWriter.create(backup.nextDirectory().resolve(Increment.KEYS))) {
            pages.forEachOrdered(writer::write);
            writer.sync();
            return writer.digest();
        }
    }

    /**
     * Completes the increment.
     *
     * @param manifest without its number and the digest of its predecessor
     * @param namespaces whose shard files are durable
     */
    public Increment commit(Manifest.Builder manifest, List<NamespaceRecord> namespaces) {
        Path directory = backup.nextDirectory();
        Catalog before = backup.catalog();
        manifest.setIncrement(before.getIncrements() + 1);
        if (before.hasManifest()) {
            manifest.setPrevious(before.getManifest());
        }
        try {
            deleteAllBut(namespaces, manifest.hasKeys() || manifest.hasRevocations());
            List<MessageLite> records = new ArrayList<>(List.of(manifest.build()));
            records.addAll(namespaces);
            FileDigest digest = BlockWriter.writeFile(directory.resolve(Increment.MANIFEST), records);
            Directories.sync(directory);
            replaceCatalog(
                    backup.root(),
                    before.toBuilder()
                            .setIncrements(manifest.getIncrement())
                            .setManifest(digest)
                            .build());
        } catch (IOException failed) {
            throw FileErrors.unwritable(directory, failed);
        }
        return new Increment(directory, manifest.build(), namespaces);
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException failed) {
            throw FileErrors.unwritable(realRoot.resolve(LOCK), failed);
        } finally {
            LOCKED.remove(realRoot);
        }
    }

    private static void prepare(Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            Directories.create(root);
            if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
            }
        }
        Set<String> names =
                list(root).stream().map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        if (!names.contains(BackupDirectory.CATALOG) && !HARMLESS.containsAll(names)) {
            throw new BackupException(
                    Problem.NOT_A_BACKUP, Checks.text("directory", root, "an empty directory or a Skein backup"));
        }
    }

    private static IncrementWriter lock(Path root, Path realRoot, String clusterId) throws IOException {
        FileChannel lock = FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (lock.tryLock() == null) {
                throw inUse(root);
            }
            BackupDirectory backup = readOrStart(root, clusterId);
            Directories.create(backup.nextDirectory());
            return new IncrementWriter(realRoot, lock, backup);
        } catch (IOException | RuntimeException failed) {
            lock.close();
            throw failed;
        }
    }

    private static BackupDirectory readOrStart(Path root, String clusterId) throws IOException {
        if (!Files.exists(root.resolve(BackupDirectory.CATALOG))) {
            long id = new SecureRandom().nextLong();
            replaceCatalog(
                    root,
                    Catalog.newBuilder().setBackupId(id).setClusterId(clusterId).build());
        }
        BackupDirectory backup = BackupDirectory.read(root);
        String owner = backup.catalog().getClusterId();
        if (!owner.equals(clusterId)) {
            throw new BackupException(
                    Problem.OTHER_CLUSTER,
                    root + " is a backup of cluster " + owner + ", not of " + clusterId + "; use another directory");
        }
        return backup;
    }

    private static void replaceCatalog(Path root, Catalog catalog) throws IOException {
        BlockWriter.writeFile(root.resolve(NEW_CATALOG), List.of(catalog));
        Files.move(root.resolve(NEW_CATALOG), root.resolve(BackupDirectory.CATALOG), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(root);
    }

    /** An interrupted attempt may have covered other namespaces, or the keys. */
    private void deleteAllBut(List<NamespaceRecord> namespaces, boolean keys) throws IOException {
        Set<Path> kept = new HashSet<>();
        if (keys) {
            kept.add(backup.nextDirectory().resolve(Increment.KEYS));
        }
        for (NamespaceRecord namespace : namespaces) {
            for (int shard = 0; shard < namespace.getShardsCount(); shard++) {
                kept.add(shardFile(namespace.getSpec().getName(), shard));
            }
        }
        for (Path file : list(backup.nextDirectory())) {
            if (!kept.contains(file)) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static BackupException inUse(Path root) {
        return new BackupException(Problem.IN_USE, "another backup is writing to " + root + "; wait until it ends");
    }
}
