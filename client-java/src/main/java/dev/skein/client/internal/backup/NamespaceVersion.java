package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.List;

/** A namespace in one increment. */
record NamespaceVersion(int increment, long timeMillis, NamespaceRecord record, List<ShardFile> files) {

    boolean isOfSameNamespace(NamespaceVersion other) {
        return record.getEpoch() == other.record.getEpoch();
    }

    List<String> groupNames() {
        return record.getGroupsList().stream()
                .map(group -> group.getSpec().getName())
                .toList();
    }

    long endMillis() {
        return files.stream().mapToLong(file -> file.record().getTimeMs()).reduce(timeMillis, Math::max);
    }

    boolean isCreatedBy(long untilMillis) {
        return record.getCreatedMs() != 0 && record.getCreatedMs() <= untilMillis;
    }
}
