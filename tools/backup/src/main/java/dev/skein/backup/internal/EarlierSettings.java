package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlRecovery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The settings and consumer groups that a namespace had before each forced recovery after the restored time. A
 * recovery can lose them even if it loses no message.
 */
final class EarlierSettings {

    private final List<NamespaceVersion> versions;
    private final long untilMillis;

    /** Positions in the versions. The one nearest the restored time comes last, and so prevails. */
    private final NavigableSet<Integer> beforeRecovery = new TreeSet<>(Comparator.reverseOrder());

    /** Of the namespaces that had replaced this one. */
    private final List<NamespaceSpec> replacements = new ArrayList<>();

    /** @param versions the namespace in each increment, oldest first */
    EarlierSettings(List<NamespaceVersion> versions, long untilMillis) {
        this.versions = versions;
        this.untilMillis = untilMillis;
        IntStream.range(0, versions.size() - 1)
                .filter(i -> lossesAfter(i).anyMatch(recovery -> recovery.getTimeMs() > untilMillis))
                .forEach(beforeRecovery::add);
    }

    /**
     * Adds the recoveries of one shard. Its earlier history needs the groups that it has the progress of. Below feature
     * level 8, a new epoch is also the only evidence that the control group may have been forced.
     *
     * @param files its file for each of the versions
     */
    void addShard(List<ShardFile> files, RestorePlan.Shard restored) {
        int first = files.indexOf(restored.files().getFirst());
        int last = files.indexOf(restored.last());
        for (int i = 1; i < files.size(); i++) {
            ShardFile file = files.get(i);
            if (file.epoch() == files.get(i - 1).epoch()) {
                continue;
            }
            OptionalLong recovery = file.endOfEpoch(files.get(i - 1).epoch());
            if (recovery.isEmpty()) {
                // A recovery can set the log time back.
                if (i > first && Math.max(file.endMillis(), versions.get(i).timeMillis()) > untilMillis) {
                    beforeRecovery.add(i - 1);
                }
            } else if (recovery.getAsLong() > untilMillis
                    && lossesAfter(i - 1).findAny().isPresent()) {
                // The control group is forced first, and the restored time may lie in between.
                beforeRecovery.add(i - 1);
            } else if (recovery.getAsLong() > untilMillis && i > last) {
                // An increment reads the settings when it begins, and may copy a shard after a recovery.
                beforeRecovery.add(versions.get(i).timeMillis() < recovery.getAsLong() ? i : i - 1);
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
        for (int position : beforeRecovery) {
            NamespaceSpec earlier = versions.get(position).record().getSpec();
            spec = RestoredSettings.withChangesOf(earlier, spec);
            spec = RestoredSettings.withAccessOf(earlier, spec, note);
            spec = undoRemovals ? spec : RestoredSettings.acrossRecovery(earlier, spec, note);
            RestoredSettings.compare(spec, earlier, "before a forced recovery", note);
        }
        for (NamespaceSpec replacement : replacements) {
            spec = RestoredSettings.withAccessOf(replacement, spec, note);
            RestoredSettings.compare(spec, replacement, "after it was created again", note);
        }
        return spec;
    }

    void preferGroupsIn(List<ConsumerGroup> groups, Consumer<String> note) {
        for (int position : beforeRecovery) {
            List<ConsumerGroup> earlier = versions.get(position).record().getGroupsList();
            RestoredGroups.prefer(earlier, groups, note);
            lossesAfter(position).forEach(recovery -> RestoredGroups.dropRevived(earlier, recovery, groups, note));
        }
    }

    private Stream<ControlRecovery> lossesAfter(int position) {
        return position + 1 < versions.size()
                ? ControlHistory.losses(
                        versions.get(position).manifest(),
                        versions.get(position + 1).manifest())
                : Stream.empty();
    }
}
