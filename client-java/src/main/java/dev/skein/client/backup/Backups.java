package dev.skein.client.backup;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and restores backups. Thread-safe. Each operation runs on threads of its own, and cancelling its future stops
 * it. An operation that failed or was stopped continues when it is called again with the same arguments.
 *
 * <p>A future fails with {@link BackupException} for a problem with the directory, and with {@code SkeinException} for
 * one with the cluster.
 */
public interface Backups {

    /**
     * Adds an increment to the backup in a directory, or starts a backup in an empty or missing one. The increment
     * covers every publish and deletion that was acknowledged before this call. Needs the permission BACKUP.
     */
    CompletableFuture<BackupReport> create(Path directory, BackupOptions options);

    /** The same in an object store. Of two simultaneous backups, the one that finishes later fails with IN_USE. */
    default CompletableFuture<BackupReport> create(ObjectStore store, BackupOptions options) {
        throw new UnsupportedOperationException("object stores");
    }

    /**
     * Creates namespaces from a backup. Clients see a namespace only once it is complete. Fails with ALREADY_EXISTS, and
     * changes nothing, if a name is taken. Needs the permission RESTORE.
     */
    CompletableFuture<RestoreReport> restore(Path directory, RestoreOptions options);

    /** The same from an object store. */
    default CompletableFuture<RestoreReport> restore(ObjectStore store, RestoreOptions options) {
        throw new UnsupportedOperationException("object stores");
    }
}
