package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.RestorePlan.Version;
import dev.skein.client.internal.backup.format.ShardFile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A namespace that replaced an earlier one of the same name, until a forced recovery lost that change. Nothing else
 * makes the earlier namespace appear in a later increment.
 *
 * @param returned the earlier namespace in its first increment after the recovery
 * @param before the increments before that one, newest first
 */
record LostNamespace(Version returned, List<Version> before) {

    /** Those of one name, oldest first. The history is newest first. */
    static List<LostNamespace> in(List<Version> history) {
        List<LostNamespace> found = new ArrayList<>();
        for (int i = history.size() - 2; i >= 0; i--) {
            Version version = history.get(i);
            List<Version> before = history.subList(i + 1, history.size());
            if (!version.isOfSameNamespace(before.get(0))
                    && (before.stream().anyMatch(version::isOfSameNamespace) || isOlder(version, before.get(0)))) {
                found.add(new LostNamespace(version, before));
            }
        }
        return found;
    }

    /** Whether the name had been given away by this time, and the backup does not show that it was back. */
    boolean existedAt(long timeMillis) {
        boolean created = before.stream()
                .takeWhile(each -> !each.isOfSameNamespace(returned) && !isOlder(each, returned))
                .anyMatch(each -> each.isCreatedBy(timeMillis) || each.timeMillis() <= timeMillis);
        return created && (timeMillis <= before.get(0).endMillis() || !hasReturnedAt(timeMillis));
    }

    /** For a restore of the lost namespace. */
    String restoredNote() {
        return name() + " is the namespace that a forced recovery lost; later deletions do not apply to it";
    }

    /** For a restore of a later time. */
    String leftOutNote() {
        return name() + " had been created again, which a forced recovery undid; to get the lost namespace, restore"
                + " until " + Instant.ofEpochMilli(before.get(0).endMillis());
    }

    private String name() {
        return returned.record().getSpec().getName();
    }

    private boolean hasReturnedAt(long timeMillis) {
        ShardFile last = before.get(0).files().stream()
                .max(Comparator.comparingLong(file -> file.record().getTimeMs()))
                .orElseThrow();
        return returned.timeMillis() <= timeMillis
                || returned.files().stream()
                        .anyMatch(file -> new EpochChange(last, List.of(file)).hasContinuedAt(timeMillis));
    }

    private static boolean isOlder(Version one, Version other) {
        return one.isCreatedBy(other.record().getCreatedMs() - 1);
    }
}
