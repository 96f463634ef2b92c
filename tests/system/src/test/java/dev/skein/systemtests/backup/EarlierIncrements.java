package dev.skein.systemtests.backup;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.BackupWriter;
import dev.skein.backup.internal.format.Increment;
import dev.skein.backup.internal.format.IncrementWriter;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.client.admin.Namespace;
import dev.skein.proto.backup.v1.Keys;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/** Adds increments that only releases before 0.3.0 create. They copy no namespace. */
final class EarlierIncrements {

    private EarlierIncrements() {}

    /** As a cluster that was built again, and has these namespaces. */
    static void addOfRebuiltCluster(Path backup, List<Namespace> namespaces) {
        add(backup, (last, next) -> {
            var manifest = last.manifest().toBuilder().clear();
            manifest.setKeys(next.writeKeys(target -> last.readKeys(
                    page -> target.accept(page.toBuilder().clearKeys().build()))));
            namespaces.forEach(each -> manifest.putExisting(each.spec().name(), each.epoch()));
            next.commit(manifest.setTimeMs(System.currentTimeMillis()), List.of());
        });
    }

    /** As a release before 0.2.0, after its cluster had lost its namespaces and revocations. */
    static void addWithLostRevocations(Path backup) {
        add(backup, (last, next) -> {
            var manifest = last.manifest().toBuilder().clear();
            manifest.setKeys(next.writeKeys(target -> target.accept(Keys.getDefaultInstance())));
            next.commit(manifest.setTimeMs(System.currentTimeMillis()), List.of());
        });
    }

    /** As a caller without the permission admin. */
    static void addWithoutRevocations(Path backup) {
        add(backup, (last, next) -> {
            var manifest = last.manifest().toBuilder().clearKeys().clearRevocations();
            next.commit(manifest.setTimeMs(System.currentTimeMillis()), List.of());
        });
    }

    private static void add(Path backup, BiConsumer<Increment, IncrementWriter> commit) {
        LocalStorage storage = new LocalStorage(backup);
        try (BackupWriter writer = BackupWriter.open(
                storage, BackupDirectory.open(storage).catalog().getClusterId())) {
            commit.accept(writer.backup().lastIncrement(), writer.nextIncrement());
        }
    }
}
