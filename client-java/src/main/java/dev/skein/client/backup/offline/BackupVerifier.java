package dev.skein.client.backup.offline;

import dev.skein.client.backup.BackupContents;
import dev.skein.client.backup.BackupException;
import dev.skein.client.backup.BackupProgress;
import dev.skein.client.internal.backup.format.BackupDirectory;
import dev.skein.client.internal.backup.format.Verification;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Checks a backup without a cluster. */
public final class BackupVerifier {

    private BackupVerifier() {}

    /**
     * Reads and decodes every file of every complete increment, on the calling thread.
     *
     * @throws BackupException for the first problem
     */
    public static BackupContents verify(Path directory) {
        return verify(directory, progress -> {});
    }

    /** The same, with a listener that is called after each block. */
    public static BackupContents verify(Path directory, Consumer<BackupProgress> progress) {
        return new Verification(BackupDirectory.open(directory), progress).run();
    }
}
