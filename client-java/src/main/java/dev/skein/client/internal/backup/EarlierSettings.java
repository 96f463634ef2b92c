package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The settings and consumer groups that a namespace had before each forced recovery after the restored time. A
 * recovery can lose them even if it loses no message.
 */
final class EarlierSettings {

    private final List<NamespaceVersion> versions;
    private final long untilMillis;

    /** By position in the versions. The one nearest the restored time comes last, and so prevails. */
    private final Map<Integer, NamespaceRecord> beforeRecovery = new TreeMap<>(Comparator.reverseOrder());

    /** @param versions the namespace in each increment, oldest first */
    EarlierSettings(List<NamespaceVersion> versions, long untilMillis) {
        this.versions = versions;
        this.untilMillis = untilMillis;
    }

    /**
     * Finds the recoveries of one shard.
     *
     * @param files its file for each of the versions
     * @param first the first of them that the restore reads
     */
    void addShard(List<ShardFile> files, ShardFile first) {
        for (int i = files.indexOf(first) + 1; i < files.size(); i++) {
            // A recovery can set the log time back.
            long copiedMillis =
                    Math.max(files.get(i).record().getTimeMs(), versions.get(i).timeMillis());
            if (files.get(i).epoch() != files.get(i - 1).epoch() && copiedMillis > untilMillis) {
                beforeRecovery.put(i - 1, versions.get(i - 1).record());
            }
        }
    }

    NamespaceSpec applyTo(NamespaceSpec later, boolean undoRemovals, Consumer<String> note) {
        NamespaceSpec spec = later;
        for (NamespaceRecord earlier : beforeRecovery.values()) {
            spec = RestoredSettings.withChangesOf(earlier.getSpec(), spec);
            spec = RestoredSettings.withAccessOf(earlier.getSpec(), spec, note);
            spec = undoRemovals ? spec : RestoredSettings.acrossRecovery(earlier.getSpec(), spec, note);
        }
        return spec;
    }

    void preferGroupsIn(List<ConsumerGroup> groups, Consumer<String> note) {
        beforeRecovery.values().forEach(earlier -> RestoredGroups.prefer(earlier.getGroupsList(), groups, note));
    }
}
