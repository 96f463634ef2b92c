package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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

    /** Of the namespaces that had replaced this one. */
    private final List<NamespaceSpec> replacements = new ArrayList<>();

    /** @param versions the namespace in each increment, oldest first */
    EarlierSettings(List<NamespaceVersion> versions, long untilMillis) {
        this.versions = versions;
        this.untilMillis = untilMillis;
        for (int i = 1; i < versions.size(); i++) {
            if (versions.get(i).controlRecoveriesSince(versions.get(i - 1)).anyMatch(time -> time > untilMillis)) {
                add(i - 1);
            }
        }
    }

    /**
     * Adds the recoveries of one shard. They can follow the control group's, and below feature level 8 they are the
     * only evidence of it.
     *
     * @param files its file for each of the versions
     * @param first the first of them that the restore reads
     */
    void addShard(List<ShardFile> files, ShardFile first) {
        int read = files.indexOf(first);
        for (int i = 1; i < files.size(); i++) {
            ShardFile file = files.get(i);
            if (file.epoch() == files.get(i - 1).epoch()) {
                continue;
            }
            OptionalLong recovery = file.endOfEpoch(files.get(i - 1).epoch());
            if (recovery.isEmpty()) {
                // A recovery can set the log time back.
                if (i > read && Math.max(file.endMillis(), versions.get(i).timeMillis()) > untilMillis) {
                    add(i - 1);
                }
            } else if (recovery.getAsLong() > untilMillis) {
                add(beganBefore(i, recovery.getAsLong()) ? i : i - 1);
            }
        }
    }

    /** Adds the access rules of a namespace that had replaced this one until a recovery. */
    void addLost(LostNamespace lost) {
        if (lost.returned().isOfSameNamespace(versions.getFirst()) && !lost.hasReturnedAt(untilMillis)) {
            replacements.add(lost.before().getFirst().record().getSpec());
        }
    }

    NamespaceSpec applyTo(NamespaceSpec later, boolean undoRemovals, Consumer<String> note) {
        NamespaceSpec spec = later;
        for (NamespaceRecord earlier : beforeRecovery.values()) {
            spec = RestoredSettings.withChangesOf(earlier.getSpec(), spec);
            spec = RestoredSettings.withAccessOf(earlier.getSpec(), spec, note);
            spec = undoRemovals ? spec : RestoredSettings.acrossRecovery(earlier.getSpec(), spec, note);
        }
        for (NamespaceSpec replacement : replacements) {
            spec = RestoredSettings.withAccessOf(replacement, spec, note);
        }
        return spec;
    }

    void preferGroupsIn(List<ConsumerGroup> groups, Consumer<String> note) {
        beforeRecovery.values().forEach(earlier -> RestoredGroups.prefer(earlier.getGroupsList(), groups, note));
    }

    /** An increment reads the settings when it begins, and may copy a shard after a recovery. */
    private boolean beganBefore(int position, long recoveryMillis) {
        NamespaceVersion version = versions.get(position);
        return version.timeMillis() < recoveryMillis
                && version.controlRecoveriesSince(versions.get(position - 1))
                        .findAny()
                        .isEmpty();
    }

    private void add(int position) {
        beforeRecovery.put(position, versions.get(position).record());
    }
}
