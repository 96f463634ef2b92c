package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.admin.v1.NamespaceAccess;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.List;

/** A namespace in one increment. */
record NamespaceVersion(Manifest manifest, NamespaceRecord record, List<ShardFile> files) {

    int increment() {
        return manifest.getIncrement();
    }

    long timeMillis() {
        return manifest.getTimeMs();
    }

    boolean isOfSameNamespace(NamespaceVersion other) {
        return record.getEpoch() == other.record.getEpoch();
    }

    /** Whether the cluster had this namespace at an increment, which need not have copied it. */
    boolean existsIn(Manifest increment) {
        String name = record.getSpec().getName();
        return increment.containsExisting(name) && increment.getExistingOrThrow(name) == record.getEpoch();
    }

    /** A cluster that reaches feature level 9 takes a namespace's epoch as its origin. */
    NamespaceAccess access() {
        NamespaceAccess access = record.getAccess();
        return access.getOrigin() == 0
                ? access.toBuilder().setOrigin(record.getEpoch()).build()
                : access;
    }

    List<String> groupNames() {
        return record.getGroupsList().stream()
                .map(group -> group.getSpec().getName())
                .toList();
    }

    long endMillis() {
        return files.stream().mapToLong(ShardFile::endMillis).reduce(timeMillis(), Math::max);
    }

    boolean isCreatedBy(long untilMillis) {
        return record.getCreatedMs() != 0 && record.getCreatedMs() <= untilMillis;
    }
}
