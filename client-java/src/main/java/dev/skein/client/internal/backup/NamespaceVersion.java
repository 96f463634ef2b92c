package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.List;
import java.util.stream.LongStream;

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
        return files.stream().mapToLong(ShardFile::endMillis).reduce(timeMillis, Math::max);
    }

    /** The recorded forced recoveries of the control group between an earlier increment's settings and these. */
    LongStream controlRecoveriesSince(NamespaceVersion earlier) {
        List<Long> known = earlier.record.getControl().getRecoveriesMsList();
        return record.getControl().getRecoveriesMsList().stream()
                .filter(time -> earlier.record.hasControl() ? !known.contains(time) : time > earlier.timeMillis)
                .mapToLong(Long::longValue);
    }

    boolean isCreatedBy(long untilMillis) {
        return record.getCreatedMs() != 0 && record.getCreatedMs() <= untilMillis;
    }
}
