package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.Manifest;
import java.io.Closeable;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** Changes a backup's catalog. It holds the storage's lock, if there is one, until it is closed. */
public final class BackupWriter implements AutoCloseable {
    /** One backup and one pruning can commit at the same time, and a response can be lost. */
    private static final int ATTEMPTS = 5;

    private final Closeable lock;
    private BackupDirectory backup;

    private BackupWriter(Closeable lock, BackupDirectory backup) {
        this.lock = lock;
        this.backup = backup;
    }

    /** Opens a cluster's backup, or starts one. */
    public static BackupWriter open(Storage root, String clusterId) {
        Closeable lock = FileErrors.attempt("write", root, root::beginWriting);
        try {
            return new BackupWriter(lock, new BackupDirectory(root, readOrStart(root, clusterId)));
        } catch (RuntimeException failed) {
            FileErrors.run("unlock", root, lock::close);
            throw failed;
        }
    }

    /** As of the opening, or of this writer's last commit. */
    public BackupDirectory backup() {
        return backup;
    }

    /** Begins the next increment, or continues an unfinished one. */
    public IncrementWriter nextIncrement() {
        Catalog before = backup.catalog();
        int number = before.getIncrements() + 1;
        Manifest.Builder identity = Manifest.newBuilder().setIncrement(number);
        if (before.hasManifest()) {
            identity.setPrevious(before.getManifest());
        }
        return new IncrementWriter(
                backup.root(),
                BackupDirectory.incrementDirectory(number),
                identity.build(),
                manifest -> commit(
                        Catalog::getIncrements,
                        catalog -> catalog.setIncrements(number).setManifest(manifest)));
    }

    /** Begins a full copy that replaces the increments up to this one. */
    public IncrementWriter base(int number) {
        return new IncrementWriter(
                backup.root(),
                BackupDirectory.baseDirectory(number),
                Manifest.newBuilder().setIncrement(number).build(),
                manifest -> commit(
                        Catalog::getBase, catalog -> catalog.setBase(number).setBaseManifest(manifest)));
    }

    /** Deletes the directories that the base has replaced and, where no other writer can be at work, unfinished bases. */
    public void deletePruned() {
        Storage root = backup.root();
        // A commit that reported a failure may have taken effect.
        BackupDirectory present = BackupDirectory.open(root);
        FileErrors.run(
                "delete from",
                root,
                () -> root.deleteDirectories(
                        name -> present.isPruned(name) || (root.hasLock() && present.isUnusedBase(name))));
    }

    @Override
    public void close() {
        FileErrors.run("unlock", backup.root(), lock::close);
    }

    /** Applies a change, unless another writer has changed the {@code guarded} field. */
    private void commit(ToIntFunction<Catalog> guarded, UnaryOperator<Catalog.Builder> change) {
        Storage root = backup.root();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Catalog present = BackupDirectory.catalogOf(root).orElse(Catalog.getDefaultInstance());
            Catalog next = change.apply(present.toBuilder()).build();
            boolean unchanged = present.getBackupId() == backup.catalog().getBackupId()
                    && guarded.applyAsInt(present) == guarded.applyAsInt(backup.catalog());
            if (next.equals(present) || (unchanged && replace(root, Optional.of(present), next))) {
                backup = new BackupDirectory(root, next);
                return;
            }
        }
        throw new BackupException(
                Problem.IN_USE, "another writer has changed " + root + " first; the backup is intact, start again");
    }

    private static Catalog readOrStart(Storage root, String clusterId) {
        if (BackupDirectory.catalogOf(root).isEmpty()) {
            replace(
                    root,
                    Optional.empty(),
                    Catalog.newBuilder()
                            .setBackupId(new SecureRandom().nextLong())
                            .setClusterId(clusterId)
                            .build());
        }
        Catalog catalog = BackupDirectory.catalogOf(root)
                .orElseThrow(
                        () -> new BackupException(Problem.IN_USE, "another writer is starting a backup in " + root));
        if (!catalog.getClusterId().equals(clusterId)) {
            throw new BackupException(
                    Problem.OTHER_CLUSTER,
                    root + " is a backup of cluster " + catalog.getClusterId() + ", not of " + clusterId
                            + "; use another directory");
        }
        return catalog;
    }

    private static boolean replace(Storage root, Optional<Catalog> expected, Catalog next) {
        return FileErrors.attempt("replace the catalog of", root, () -> root.replaceCatalog(expected, next));
    }
}
