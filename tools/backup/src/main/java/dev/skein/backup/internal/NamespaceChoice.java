package dev.skein.backup.internal;

import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.Manifest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Which history of a name is restored: the newest, or with removals undone, that of the last increment before the
 * restored time.
 */
final class NamespaceChoice {

    private final RestoreOptions options;
    private final long until;
    private final String name;

    /** Of the backup's last increment, and of the last one whose removals apply. */
    private final Manifest newest;

    private final Manifest then;

    private final List<NamespaceHistory> histories;
    private final int chosen;

    /** @param manifests of all increments; they and the versions are oldest first */
    NamespaceChoice(List<Manifest> manifests, List<NamespaceVersion> versions, RestoreOptions options) {
        long removalsUntil = RestorePlan.removalsUntilMillis(options);
        this.options = options;
        this.until = RestorePlan.untilMillis(options);
        this.name = versions.getFirst().record().getSpec().getName();
        this.newest = manifests.getLast();
        this.then = manifests.reversed().stream()
                .filter(manifest -> manifest.getTimeMs() <= removalsUntil)
                .findFirst()
                .orElse(manifests.getFirst());
        this.histories = NamespaceHistory.of(versions);
        int last = histories.size() - 1;
        while (last > 0 && histories.get(last).copiedFromMillis() > removalsUntil) {
            last--;
        }
        // If the name was free in that increment, the namespace that was created next has no rival.
        boolean free = !histories.get(last).versions().getLast().existsIn(then) && !isCreatedSince(histories.get(last));
        this.chosen = free && last + 1 < histories.size() && isCreatedSince(histories.get(last + 1)) ? last + 1 : last;
    }

    NamespaceHistory history() {
        return histories.get(chosen);
    }

    boolean isNewest() {
        return chosen == histories.size() - 1;
    }

    /** The one that supplies the consumer groups. */
    NamespaceVersion version() {
        return history().versionAt(RestorePlan.removalsUntilMillis(options));
    }

    /** Whether a restore includes the namespace without being asked for it by name. */
    boolean exists() {
        return version().existsIn(then) || isCreatedSince(history());
    }

    /** Refuses a time before the newest history, unless removals are undone. */
    void checkTime() {
        if (!options.undoRemovals() && until < history().beginMillis()) {
            String begin = Instant.ofEpochMilli(history().beginMillis()) + " or later, when the newest history of "
                    + name + " begins";
            String text = Checks.text("until", Instant.ofEpochMilli(until), begin)
                    + "; add --undo-removals to restore an earlier history, without the deletions and bans since";
            throw new SkeinException(Reason.INVALID_ARGUMENT, text, RetryAdvice.NEVER, Map.of());
        }
    }

    /** Tells what the choice leaves out. */
    void explain(Consumer<String> note) {
        NamespaceVersion version = version();
        if (!isNewest()) {
            note.accept(name + " is restored from an earlier history, which ends at " + endOf(chosen)
                    + "; repeat the deletions, bans and changes of settings since then");
            if (histories.get(chosen + 1).beginMillis() <= until) {
                note.accept(name + " had a later history at the restored time, but no increment of it yet");
            }
        } else if (!version.existsIn(newest)) {
            note.accept(name + " was deleted or lost after its last increment");
        }
        if (chosen > 0 && !options.undoRemovals()) {
            note.accept(name + " was created again or had a forced recovery; to get its earlier history, undo removals"
                    + " and restore until " + endOf(chosen - 1));
        }
        if (version.record().getCreatedMs() > until) {
            note.accept(name + " was created, or last restored, after the restored time: at "
                    + Instant.ofEpochMilli(version.record().getCreatedMs()));
        }
        if (options.undoRemovals() && version.timeMillis() <= until && until < version.endMillis()) {
            note.accept(name + " was being copied at the restored time, so removals since the increment before are"
                    + " undone too; to keep them, restore until " + Instant.ofEpochMilli(version.endMillis()));
        }
        explainGroups(version, note);
    }

    private void explainGroups(NamespaceVersion version, Consumer<String> note) {
        List<NamespaceVersion> later = history().versions().stream()
                .filter(each -> each.increment() > version.increment())
                .toList();
        later.stream()
                .flatMap(each -> each.groupNames().stream())
                .filter(group -> !version.groupNames().contains(group))
                .distinct()
                .forEach(group -> note.accept("consumer group " + group
                        + " is left out, because the last increment before the restored time lacks it"));
        if (!later.isEmpty()) {
            RestoredGroups.changes(
                            version.record().getGroupsList(),
                            later.getFirst().record().getGroupsList())
                    .forEach(note);
        }
        NamespaceVersion before = history().versionAt(until);
        if (before.timeMillis() <= until) {
            before.groupNames().stream()
                    .filter(group -> !version.groupNames().contains(group))
                    .forEach(group -> note.accept("consumer group " + group
                            + " is left out, because the last increment lacks it; undo removals to get it"));
        }
    }

    /** Whether a history's namespace was created between {@link #then} and the restored time, and no recovery was. */
    private boolean isCreatedSince(NamespaceHistory history) {
        NamespaceVersion first = history.versions().getFirst();
        return first.increment() > then.getIncrement()
                && first.isCreatedBy(until)
                && !ControlHistory.isBrokenBetween(then, first.manifest());
    }

    /** A time that restores all of a history that is not the newest. */
    private Instant endOf(int history) {
        long end = histories.get(history).versions().getLast().endMillis();
        return Instant.ofEpochMilli(Math.min(end, histories.get(history + 1).copiedFromMillis() - 1));
    }
}
