package dev.skein.client.internal.backup;

import dev.skein.client.backup.BackupOptions;
import dev.skein.client.backup.BackupReport;
import dev.skein.client.backup.Backups;
import dev.skein.client.backup.ObjectStore;
import dev.skein.client.backup.RestoreOptions;
import dev.skein.client.backup.RestoreReport;
import dev.skein.client.internal.backup.format.LocalStorage;
import dev.skein.client.internal.backup.format.ObjectStorage;
import dev.skein.client.internal.backup.format.Storage;
import dev.skein.client.internal.grpc.AdminCalls;
import dev.skein.core.Checks;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs each backup and each restore on a thread of its own. */
public final class RunningBackups implements Backups {

    private final BackupCalls calls;

    public RunningBackups(AdminCalls calls) {
        this.calls = new BackupCalls(calls);
    }

    @Override
    public CompletableFuture<BackupReport> create(Path directory, BackupOptions options) {
        return start("skein-backup", new BackupRun(calls, new LocalStorage(directory), options)::run);
    }

    @Override
    public CompletableFuture<BackupReport> create(ObjectStore store, BackupOptions options) {
        return start("skein-backup", new BackupRun(calls, new ObjectStorage(store), options)::run);
    }

    @Override
    public CompletableFuture<RestoreReport> restore(Path directory, RestoreOptions options) {
        return restore(new LocalStorage(directory), options);
    }

    @Override
    public CompletableFuture<RestoreReport> restore(ObjectStore store, RestoreOptions options) {
        return restore(new ObjectStorage(store), options);
    }

    private CompletableFuture<RestoreReport> restore(Storage directory, RestoreOptions options) {
        Checks.check(
                !options.undoRemovals() || options.until().isPresent(), "until", "none", "a time, to undo removals");
        return start("skein-restore", new RestoreRun(calls, directory, options)::run);
    }

    private static <T> CompletableFuture<T> start(String name, Supplier<T> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(operation.get());
                    } catch (RuntimeException | Error failure) {
                        result.completeExceptionally(failure);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        result.whenComplete((report, failure) -> {
            if (result.isCancelled()) {
                thread.interrupt();
            }
        });
        return result;
    }
}
