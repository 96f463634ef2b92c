package dev.skein.replication.nodelog.datadir;

import dev.skein.core.Directories;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.StorageRefusedException;
import dev.skein.replication.nodelog.StorageRefusedException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's data directory: whose it is, that nobody else has it open, and whether it is quarantined. Opened first and closed last by
 * whoever composes the node; thread-safe.
 */
public final class NodeStorage implements AutoCloseable {

    private static final String IDENTITY = "identity";
    /** Prefix of the files in which the server remembers its cluster. It may write them before the identity. */
    private static final String CLUSTER_FILES = "cluster.";

    private static final String LOCK = "lock";
    private static final String QUARANTINED = "quarantined";

    private final Path directory;
    private volatile StorageIdentity identity;
    private final FileChannel lockFile;

    private NodeStorage(Path directory, StorageIdentity identity, FileChannel lockFile) {
        this.directory = directory;
        this.identity = identity;
        this.lockFile = lockFile;
    }

    /**
     * Opens a directory that belongs to this node of this cluster, or makes an empty one its own. Other accounts lose
     * their access to it.
     *
     * @param fresh makes the storage id and incarnation when the directory is new
     * @throws StorageRefusedException when the directory must not be used
     */
    public static NodeStorage open(Path directory, String cluster, NodeId node, Supplier<Fresh> fresh) {
        FileChannel lock = null;
        try {
            Directories.create(directory);
            lock = lock(directory);
            StorageIdentity identity = readOrMake(directory, cluster, node, fresh);
            identity.requireOwner(directory, cluster, node);
            Directories.makePrivate(directory);
            return new NodeStorage(directory, identity, lock);
        } catch (IOException failure) {
            closeQuietly(lock);
            throw notUsable(directory, failure);
        } catch (RuntimeException refused) {
            closeQuietly(lock);
            throw refused;
        }
    }

    /**
     * Identity of a new storage.
     *
     * @param id random
     * @param incarnation higher than that of any storage that this node had before
     */
    public record Fresh(StorageId id, long incarnation) {}

    /** Random identity of this storage. */
    public StorageId id() {
        return identity.id();
    }

    /** Grows when the node is wiped and rejoins. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** The {@link FeatureLevel} whose formats this directory may hold. Releases below it refuse to open it. */
    public int featureLevel() {
        return identity.featureLevel();
    }

    /**
     * Durably allows the formats of a feature level in this directory. Does nothing at or below the present level.
     *
     * @throws UnsupportedFormatException if this build does not support the level
     * @throws UncheckedIOException if the identity file cannot be written
     */
    public void raiseFeatureLevel(int level) {
        UnsupportedFormatException.checkLevel("the cluster", level);
        if (level > featureLevel()) {
            writeFeatureLevel(level);
        }
    }

    private synchronized void writeFeatureLevel(int level) {
        StorageIdentity raised = identity.withFeatureLevel(Math.max(level, featureLevel()));
        try {
            writeDurably(directory.resolve(IDENTITY), raised.text());
        } catch (IOException failure) {
            throw new UncheckedIOException("feature level " + level + " not recorded in " + directory, failure);
        }
        identity = raised;
    }

    /** The directory itself. */
    public Path directory() {
        return directory;
    }

    /** A directory inside; made when missing. */
    public Path directory(String name) {
        try {
            return Directories.create(directory.resolve(name));
        } catch (IOException failure) {
            throw notUsable(directory, failure);
        }
    }

    /** Why this storage takes no part, if it doesn't. Stays so until an operator wipes the directory. */
    public Optional<String> quarantined() {
        Path marker = directory.resolve(QUARANTINED);
        if (!Files.exists(marker)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(marker).strip());
        } catch (IOException unreadable) {
            return Optional.of("the quarantine marker cannot be read: " + unreadable);
        }
    }

    /** Marks the storage, durably; the first reason stays. */
    public synchronized void quarantine(String reason) {
        if (quarantined().isPresent()) {
            return;
        }
        try {
            writeDurably(directory.resolve(QUARANTINED), reason + "\n");
        } catch (IOException failure) {
            throw notUsable(directory, failure);
        }
    }

    @Override
    public void close() {
        closeQuietly(lockFile);
    }

    private static StorageRefusedException notUsable(Path directory, IOException failure) {
        String text = "dataDirectory: " + directory + " (expected: a writable directory): " + failure;
        return new StorageRefusedException(Reason.NOT_USABLE, text, failure);
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held;
        try {
            held = channel.tryLock();
        } catch (OverlappingFileLockException sameProcess) {
            held = null;
        }
        if (held == null) {
            channel.close();
            throw new StorageRefusedException(
                    Reason.IN_USE,
                    "dataDirectory: " + directory + " (expected: a directory that no running node uses)");
        }
        return channel;
    }

    private static StorageIdentity readOrMake(Path directory, String cluster, NodeId node, Supplier<Fresh> fresh)
            throws IOException {
        Path file = directory.resolve(IDENTITY);
        if (Files.exists(file)) {
            return StorageIdentity.parse(directory, new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
        }
        requireEmpty(directory);
        Fresh made = fresh.get();
        StorageIdentity identity =
                new StorageIdentity(cluster, node.value(), made.id(), made.incarnation(), FeatureLevel.INITIAL);
        writeDurably(file, identity.text());
        return identity;
    }

    private static void requireEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            Optional<Path> found = files.filter(NodeStorage::isContent).findFirst();
            if (found.isPresent()) {
                throw new StorageRefusedException(
                        Reason.DAMAGED_IDENTITY,
                        "dataDirectory: " + directory + " holds " + found.get().getFileName()
                                + " but no identity (expected: a node's data directory or an empty one)");
            }
        }
    }

    private static boolean isContent(Path file) {
        String name = file.getFileName().toString();
        return !name.equals(LOCK)
                && !name.equals(IDENTITY + ".new")
                && !name.equals("lost+found")
                && !name.startsWith(CLUSTER_FILES);
    }

    private static void writeDurably(Path file, String text) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".new");
        DurableFiles.write(unfinished, text.getBytes(StandardCharsets.UTF_8));
        DurableFiles.replace(unfinished, file);
    }

    private static void closeQuietly(@Nullable FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException nothingWritten) {
                // The lock goes with the process at the latest.
            }
        }
    }
}
