package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.ChannelListReader;
import dev.skein.backup.internal.format.Increment;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.model.BackupException;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps pruning from dropping namespaces that were lost with their cluster. Releases before 0.3.0 let a rebuilt cluster
 * continue the backup, and its increments lack those namespaces although nobody has deleted them.
 */
final class UnrecordedDeletions {

    private UnrecordedDeletions() {}

    /**
     * @param old the increments that pruning replaces, oldest first
     * @throws BackupException if they hold the only copy of such a namespace
     */
    static void refuse(BackupDirectory backup, List<Increment> old) {
        Map<String, NamespaceRecord> held = new TreeMap<>();
        for (int i = 1; i < old.size(); i++) {
            Manifest before = old.get(i - 1).manifest();
            Manifest after = old.get(i).manifest();
            old.get(i - 1).namespaces().forEach(each -> held.put(name(each), each));
            held.values().removeIf(each -> before.getExistingOrDefault(name(each), 0) != each.getEpoch());
            if (ControlHistory.isRebuiltBetween(before, after)) {
                List<String> lost = held.values().stream()
                        .filter(each -> !isContinued(backup, each, after.getIncrement()))
                        .map(UnrecordedDeletions::name)
                        .toList();
                if (!lost.isEmpty()) {
                    throw onlyCopy(lost, before, after);
                }
            }
        }
    }

    /** Whether an increment from this one on has the namespace, or a restore of it under the same name. */
    private static boolean isContinued(BackupDirectory backup, NamespaceRecord lost, int from) {
        Map<Long, ShardFile> firstCopies = new HashMap<>();
        backup.forEachIncrement(increment -> Optional.of(increment)
                .filter(each -> each.manifest().getIncrement() >= from)
                .flatMap(each -> each.namespace(name(lost)))
                .ifPresent(later ->
                        firstCopies.put(later.getEpoch(), increment.files(later).getFirst())));
        long epoch = lost.getShards(0).getHeader().getEpoch();
        return firstCopies.values().stream().anyMatch(file -> lineage(file).contains(epoch));
    }

    private static List<Long> lineage(ShardFile file) {
        try (ChannelListReader channels = file.channels()) {
            while (channels.hasNext()) {
                channels.next();
            }
            return channels.end().getEnd().getEpochsList();
        }
    }

    private static BackupException onlyCopy(List<String> names, Manifest before, Manifest after) {
        return new BackupException(
                BackupException.Problem.OTHER_CLUSTER,
                "pruning would drop the only copy of " + String.join(", ", names) + ": increment "
                        + after.getIncrement() + " may be of a rebuilt cluster, and records no deletion. Restore what"
                        + " you need, with removals undone and a time between increments " + before.getIncrement()
                        + " and " + after.getIncrement() + ". Then use another directory for new backups");
    }

    private static String name(NamespaceRecord namespace) {
        return namespace.getSpec().getName();
    }
}
