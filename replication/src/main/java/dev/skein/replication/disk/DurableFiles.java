package dev.skein.replication.disk;

import dev.skein.core.Directories;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** File operations that survive a power failure once they return. */
public final class DurableFiles {

    private DurableFiles() {}

    /** Creates or overwrites a file and syncs its content. The caller syncs the directory. */
    public static void write(Path file, byte[] content) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(content);
            out.getChannel().force(true);
        }
    }

    /** Atomically renames a synced file over the target and syncs the target's directory. */
    public static void replace(Path synced, Path target) throws IOException {
        Files.move(synced, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Directories.sync(target.resolveSibling("."));
    }
}
