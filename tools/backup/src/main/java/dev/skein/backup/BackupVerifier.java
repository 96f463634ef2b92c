package dev.skein.backup;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ObjectStorage;
import dev.skein.backup.internal.format.Storage;
import dev.skein.backup.internal.format.Verification;
import dev.skein.backup.model.BackupContents;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupProgress;
import dev.skein.backup.store.ObjectStore;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Checks a backup without a cluster. */
public final class BackupVerifier {

    private BackupVerifier() {}

    /**
     * Reads and decodes every file of every complete increment. The calling thread waits, and calls the listener.
     *
     * @throws BackupException for the first problem
     */
    public static BackupContents verify(Path directory) {
        return verify(directory, progress -> {});
    }

    /** The same, with a listener that is called after each block. */
    public static BackupContents verify(Path directory, Consumer<BackupProgress> progress) {
        return verify(new LocalStorage(directory), progress);
    }

    /** The same in an object store. */
    public static BackupContents verify(ObjectStore store, Consumer<BackupProgress> progress) {
        return verify(new ObjectStorage(store), progress);
    }

    private static BackupContents verify(Storage storage, Consumer<BackupProgress> progress) {
        return BackupDirectory.open(storage).read(backup -> new Verification(backup, progress).run());
    }
}
