package dev.skein.backup.internal;

import dev.skein.backup.model.RestoreOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Which of the namespaces that have had one name is restored.
 *
 * @param history the increments of the name that count, newest first
 * @param version the one that supplies the settings and consumer groups
 * @param lost the namespaces of this name that a forced recovery lost
 * @param inNextIncrement whether an increment after the restored time shows that the name existed then
 */
record NamespaceChoice(
        List<NamespaceVersion> history, NamespaceVersion version, List<LostNamespace> lost, boolean inNextIncrement) {

    /** @param whole every increment of the name, newest first */
    static NamespaceChoice of(List<NamespaceVersion> whole, RestoreOptions options) {
        long until = RestorePlan.untilMillis(options);
        long removalsUntil = RestorePlan.removalsUntilMillis(options);
        List<LostNamespace> lost = LostNamespace.in(whole);
        List<NamespaceVersion> history = lost.stream()
                .filter(each -> options.undoRemovals() && each.existedAt(until))
                .map(LostNamespace::before)
                .findFirst()
                .orElse(whole);
        NamespaceVersion before = lastUpTo(history, removalsUntil);
        // The namespace of that time may be newer than the last increment before it, or be back after a recovery.
        Optional<NamespaceVersion> newer = firstAfter(history, removalsUntil)
                .filter(next -> next.isCreatedBy(until))
                .or(() -> lost.stream()
                        .map(LostNamespace::returned)
                        .filter(each -> before.timeMillis() > removalsUntil && each.isCreatedBy(until))
                        .filter(history::contains)
                        .findFirst());
        NamespaceVersion version =
                newer.filter(next -> !next.isOfSameNamespace(before)).orElse(before);
        return new NamespaceChoice(history, version, lost, newer.isPresent());
    }

    /** Tells what the choice leaves out. */
    void explain(RestoreOptions options, Consumer<String> note) {
        lost.forEach(each -> note.accept(each.note(version, options)));
        List<NamespaceVersion> others = new ArrayList<>(history);
        lost.forEach(each -> others.removeAll(
                each.versions().filter(one -> !one.isOfSameNamespace(version)).toList()));
        noteOthers(others, options, note);
        noteLater(options, note);
    }

    /** Tells of other namespaces of this name around the restored time. */
    private void noteOthers(List<NamespaceVersion> others, RestoreOptions options, Consumer<String> note) {
        String name = version.record().getSpec().getName();
        long until = RestorePlan.untilMillis(options);
        NamespaceVersion before = lastUpTo(others, until);
        if (!before.isOfSameNamespace(version) && !version.isCreatedBy(until)) {
            note.accept(name
                    + " was deleted or lost, and created again; the earlier namespace is restored only if removals are"
                    + " undone");
        } else if (!before.isOfSameNamespace(version) && options.undoRemovals()) {
            note.accept(name + " was created again, and has no increment before the restored time, so removals before"
                    + " its first one are not undone; the earlier namespace can be restored until "
                    + Instant.ofEpochMilli(version.record().getCreatedMs() - 1));
        } else if (version.record().getCreatedMs() > until) {
            note.accept(name + " was created, or last restored, after the restored time: at "
                    + Instant.ofEpochMilli(version.record().getCreatedMs()));
        } else if (options.until().isEmpty()) {
            others.stream()
                    .filter(each -> !each.isOfSameNamespace(version))
                    .findFirst()
                    .ifPresent(earlier -> note.accept(name + " was created again; to get the earlier namespace, undo"
                            + " removals and restore until " + Instant.ofEpochMilli(earlier.endMillis())));
        }
    }

    /** Tells what later increments of this version's namespace hold that it lacks. */
    private void noteLater(RestoreOptions options, Consumer<String> note) {
        String name = version.record().getSpec().getName();
        long until = RestorePlan.untilMillis(options);
        history.stream()
                .filter(later -> later.timeMillis() > version.timeMillis() && later.isOfSameNamespace(version))
                .flatMap(later -> later.groupNames().stream())
                .filter(group -> !version.groupNames().contains(group))
                .distinct()
                .forEach(group -> note.accept("consumer group " + group
                        + " is left out, because the last increment before the restored time lacks it"));
        if (options.undoRemovals() && version.timeMillis() <= until && until < version.endMillis()) {
            note.accept(name + " was being copied at the restored time, so removals since the increment before are"
                    + " undone too; to keep them, restore until " + Instant.ofEpochMilli(version.endMillis()));
        }
        firstAfter(history, version.timeMillis()).ifPresent(next -> {
            if (next.isOfSameNamespace(version)) {
                RestoredGroups.changes(
                                version.record().getGroupsList(), next.record().getGroupsList())
                        .forEach(note);
            }
            if (!next.isOfSameNamespace(version) && next.record().getCreatedMs() == 0) {
                note.accept(name + " was created again, perhaps before the restored time; the earlier one is restored");
            }
        });
    }

    private static Optional<NamespaceVersion> firstAfter(List<NamespaceVersion> newestFirst, long timeMillis) {
        return newestFirst.stream()
                .filter(each -> each.timeMillis() > timeMillis)
                .reduce((newer, older) -> older);
    }

    /** The oldest one if all are later. */
    private static NamespaceVersion lastUpTo(List<NamespaceVersion> newestFirst, long timeMillis) {
        return newestFirst.stream()
                .filter(each -> each.timeMillis() <= timeMillis)
                .findFirst()
                .orElse(newestFirst.getLast());
    }
}
