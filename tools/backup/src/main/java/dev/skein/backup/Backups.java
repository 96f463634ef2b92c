package dev.skein.backup;

import dev.skein.backup.internal.BackupRun;
import dev.skein.backup.internal.RestoreRun;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ObjectStorage;
import dev.skein.backup.internal.format.Storage;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.backup.store.ObjectStore;
import dev.skein.client.SkeinClient;
import dev.skein.core.Checks;
import java.nio.file.Path;

/**
 * Creates and restores backups of a client's cluster. Thread-safe. Each operation blocks its thread, and an interrupt
 * stops it. An operation that failed or was stopped continues when it is called again with the same arguments.
 *
 * <p>An operation throws {@link BackupException} for a problem with the directory, and {@code SkeinException} for one
 * with the cluster.
 */
public final class Backups {

    private final SkeinClient client;

    private Backups(SkeinClient client) {
        this.client = client;
    }

    /** The caller still owns the client, and closes it. */
    public static Backups of(SkeinClient client) {
        return new Backups(client);
    }

    /**
     * Adds an increment to the backup in a directory, or starts a backup in an empty or missing one. The increment
     * covers every publish and deletion that was acknowledged before this call. Needs the permission BACKUP.
     */
    public BackupReport create(Path directory, BackupOptions options) {
        return new BackupRun(client, new LocalStorage(directory), options).run();
    }

    /** The same in an object store. Of two simultaneous backups, the one that finishes later fails with IN_USE. */
    public BackupReport create(ObjectStore store, BackupOptions options) {
        return new BackupRun(client, new ObjectStorage(store), options).run();
    }

    /**
     * Creates namespaces from a backup. Clients see a namespace only once it is complete. Fails with ALREADY_EXISTS,
     * and changes nothing, if a name is taken. Needs the permission RESTORE.
     */
    public RestoreReport restore(Path directory, RestoreOptions options) {
        return restore(new LocalStorage(directory), options);
    }

    /** The same from an object store. */
    public RestoreReport restore(ObjectStore store, RestoreOptions options) {
        return restore(new ObjectStorage(store), options);
    }

    private RestoreReport restore(Storage storage, RestoreOptions options) {
        Checks.check(
                !options.undoRemovals() || options.until().isPresent(), "until", "none", "a time, to undo removals");
        return new RestoreRun(client, storage, options).run();
    }
}
