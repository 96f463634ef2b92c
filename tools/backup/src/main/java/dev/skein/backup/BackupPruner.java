package dev.skein.backup;

import dev.skein.backup.internal.PruneRun;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ObjectStorage;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupProgress;
import dev.skein.backup.model.PruneReport;
import dev.skein.backup.store.ObjectStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/** Removes the old history of a backup, without a cluster. */
public final class BackupPruner {
    private BackupPruner() {}

    /**
     * Merges the increments that began up to a time into one full copy, on the calling thread. The copy leaves out what
     * the last of them shows as deleted, superseded, expired or trimmed. Restores to that time or later are not affected,
     * also if pruning is interrupted.
     *
     * @throws BackupException if a file cannot be read or written, or if a namespace that was lost with its cluster
     *     would be dropped
     */
    public static PruneReport prune(Path directory, Instant keepFrom, Consumer<BackupProgress> progress) {
        return new PruneRun(new LocalStorage(directory), keepFrom, progress).run();
    }

    /** The same in an object store. */
    public static PruneReport prune(ObjectStore store, Instant keepFrom, Consumer<BackupProgress> progress) {
        return new PruneRun(new ObjectStorage(store), keepFrom, progress).run();
    }
}
