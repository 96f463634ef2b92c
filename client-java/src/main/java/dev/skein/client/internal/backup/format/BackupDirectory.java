package dev.skein.client.internal.backup.format;

import dev.skein.client.backup.BackupException;
import dev.skein.client.backup.BackupException.Problem;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The complete increments of a backup. The catalog holds the digest of the last manifest, and each manifest those of
 * its files and of the manifest before it. These files never change, so reading needs no lock.
 */
public record BackupDirectory(Path root, Catalog catalog) {

    static final String CATALOG = "catalog";

    /** Opens a backup that has at least one complete increment. */
    public static BackupDirectory open(Path root) {
        if (!Files.exists(root.resolve(CATALOG))) {
            if (Files.exists(incrementDirectory(root, 1))) {
                throw FileErrors.damaged(root.resolve(CATALOG), "the file is missing");
            }
            if (Files.isDirectory(root) && !Files.isReadable(root)) {
                throw FileErrors.unreadable(root, new AccessDeniedException(root.toString()));
            }
            throw new BackupException(Problem.NOT_A_BACKUP, Checks.text("directory", root, "a Skein backup"));
        }
        BackupDirectory backup = read(root);
        if (backup.catalog.getIncrements() < 1) {
            throw new BackupException(
                    Problem.NOT_A_BACKUP, "the first backup in " + root + " is unfinished; create it again to resume");
        }
        return backup;
    }

    static BackupDirectory read(Path root) {
        try (BlockReader blocks = BlockReader.open(root.resolve(CATALOG), null)) {
            Catalog catalog = blocks.read(Catalog.parser());
            if (blocks.hasNext()) {
                throw blocks.damaged(
                        "unexpected bytes after byte " + blocks.digest().getBytes());
            }
            return new BackupDirectory(root, catalog);
        }
    }

    /** Reads the manifests one at a time, newest first. */
    public void forEachIncrement(Consumer<Increment> action) {
        FileDigest expected = catalog.getManifest();
        for (int number = catalog.getIncrements(); number >= 1; number--) {
            Increment increment = Increment.read(incrementDirectory(root, number), expected);
            action.accept(increment);
            expected = increment.manifest().getPrevious();
        }
    }

    public Increment lastIncrement() {
        return Increment.read(incrementDirectory(root, catalog.getIncrements()), catalog.getManifest());
    }

    /** Where the next increment is written. It exists if one was begun. */
    Path nextDirectory() {
        return incrementDirectory(root, catalog.getIncrements() + 1);
    }

    private static Path incrementDirectory(Path root, int number) {
        return root.resolve(String.format(Locale.ROOT, "%06d", number));
    }
}
