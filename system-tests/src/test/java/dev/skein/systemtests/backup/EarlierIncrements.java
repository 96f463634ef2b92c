package dev.skein.systemtests.backup;

import dev.skein.client.admin.Namespace;
import dev.skein.client.internal.backup.format.BackupDirectory;
import dev.skein.client.internal.backup.format.BackupWriter;
import dev.skein.client.internal.backup.format.Increment;
import dev.skein.client.internal.backup.format.IncrementWriter;
import dev.skein.client.internal.backup.format.LocalStorage;
import dev.skein.proto.backup.v1.Manifest;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;

/** Adds increments that only releases before 0.3.0 create. They copy no namespace. */
final class EarlierIncrements {

    private EarlierIncrements() {}

    /** As a cluster that was built again, and has these namespaces. */
    static void addOfRebuiltCluster(Path backup, List<Namespace> namespaces) {
        add(backup, (last, next) -> {
            Manifest.Builder manifest = Manifest.newBuilder().setKeys(next.writeKeys(last::readKeys));
            namespaces.forEach(each -> manifest.putExisting(each.spec().name(), each.epoch()));
            return manifest;
        });
    }

    /** As a caller without the permission admin. */
    static void addWithoutRevocations(Path backup) {
        add(backup, (last, _) -> last.manifest().toBuilder().clearKeys().clearRevocations());
    }

    private static void add(Path backup, BiFunction<Increment, IncrementWriter, Manifest.Builder> manifest) {
        LocalStorage storage = new LocalStorage(backup);
        try (BackupWriter writer = BackupWriter.open(
                storage, BackupDirectory.open(storage).catalog().getClusterId())) {
            IncrementWriter next = writer.nextIncrement();
            next.commit(
                    manifest.apply(writer.backup().lastIncrement(), next).setTimeMs(System.currentTimeMillis()),
                    List.of());
        }
    }
}
