package dev.skein.core;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/** Directories that survive a power failure, and that only their owner can read. */
public final class Directories {

    private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private Directories() {}

    /** Creates a directory and its missing parents, each private and synced into its parent. Returns the directory. */
    public static Path create(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            Files.createDirectories(directory, privateAttributes(directory));
            sync(parent);
        }
        return directory;
    }

    /**
     * Takes all permissions on a directory from other accounts. A mount point may belong to another account: the
     * directories in it are then restricted instead.
     */
    public static void makePrivate(Path directory) throws IOException {
        if (!hasPermissions(directory)) {
            return;
        }
        try {
            restrict(directory);
        } catch (FileSystemException notOwner) {
            try (DirectoryStream<Path> inside = Files.newDirectoryStream(directory, Directories::isOwnDirectory)) {
                for (Path each : inside) {
                    restrict(each);
                }
            }
        }
    }

    /** File systems keep directories of their own at a mount point, such as lost+found and .snapshot. */
    private static boolean isOwnDirectory(Path entry) {
        return Files.isDirectory(entry) && Files.isWritable(entry);
    }

    private static void restrict(Path directory) throws IOException {
        Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(directory));
        if (permissions.retainAll(OWNER_ONLY)) {
            Files.setPosixFilePermissions(directory, permissions);
        }
    }

    private static FileAttribute<?>[] privateAttributes(Path directory) {
        return hasPermissions(directory)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                : new FileAttribute<?>[0];
    }

    private static boolean hasPermissions(Path directory) {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Makes the creation, renaming and deletion of files in a directory durable. Java cannot do that on Windows. */
    public static void sync(Path directory) throws IOException {
        if (WINDOWS) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
