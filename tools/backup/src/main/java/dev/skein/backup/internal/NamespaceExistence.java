package dev.skein.backup.internal;

import dev.skein.backup.model.RestoreOptions;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.replication.v1.ControlRecovery;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Whether a restore includes a namespace that it was not asked for by name. A deletion holds even if it came after the
 * restored time, unless removals are undone. A forced recovery after that time neither deletes nor revives a namespace.
 */
final class NamespaceExistence {

    private final List<Manifest> manifests;
    private final NamespaceChoice choice;
    private final NamespaceRecord namespace;
    private final String name;

    /** When a recovery lost its creation, and when one lost its deletion. */
    private OptionalLong creation = OptionalLong.empty();

    private OptionalLong deletion = OptionalLong.empty();
    private boolean rebuilt;

    /** @param manifests of all increments, newest first */
    NamespaceExistence(List<Manifest> manifests, NamespaceChoice choice) {
        this.manifests = manifests;
        this.choice = choice;
        this.namespace = choice.version().record();
        this.name = namespace.getSpec().getName();
        for (int i = manifests.size() - 1; i > 0; i--) {
            Manifest before = manifests.get(i);
            Manifest after = manifests.get(i - 1);
            ControlHistory.losses(before, after).forEach(recovery -> compare(before, after, recovery));
            rebuilt |= existsIn(before) && ControlHistory.isRebuiltBetween(before, after);
        }
    }

    boolean isIncluded(RestoreOptions options) {
        long until = RestorePlan.untilMillis(options);
        long removalsUntil = RestorePlan.removalsUntilMillis(options);
        Manifest then = manifests.stream()
                .filter(manifest -> manifest.getTimeMs() <= removalsUntil)
                .findFirst()
                .orElse(manifests.getLast());
        if (deletion.orElse(0) > until) {
            return options.undoRemovals()
                    && (existsIn(then) || (choice.inNextIncrement() && namespace.getCreatedMs() > then.getTimeMs()));
        }
        if (creation.isPresent() && (!options.undoRemovals() || creation.getAsLong() <= until)) {
            return creation.getAsLong() > until;
        }
        return choice.inNextIncrement() || existsIn(then);
    }

    /** The note for a namespace that is not included. */
    String whyLeftOut() {
        String why = "the backup does not show it at the restored time";
        if (creation.isPresent()) {
            why = "a forced recovery lost its creation";
        } else if (deletion.isPresent() && existsIn(manifests.getFirst())) {
            why = "it had been deleted before a forced recovery, which undid that";
        } else if (rebuilt) {
            why = "it was deleted, or lost with its cluster";
        }
        return name + " is left out, because " + why + "; name it to restore it";
    }

    /** Tells what has become of a namespace that is restored. */
    void explain(Consumer<String> note) {
        if (creation.isPresent()) {
            note.accept(name + " is not in the cluster, because a forced recovery lost its creation");
        } else if (!existsIn(manifests.getFirst())) {
            note.accept(name + " was deleted after its last increment" + (rebuilt ? ", or lost with its cluster" : ""));
        } else if (deletion.isPresent()) {
            note.accept(name + " had been deleted, which a forced recovery undid");
        }
    }

    /** If the name passed from one namespace to another, that is a {@link LostNamespace}. */
    private void compare(Manifest before, Manifest after, ControlRecovery recovery) {
        if (existsIn(before) && !after.containsExisting(name) && namespace.getCreatedMs() > recovery.getKeptUntilMs()) {
            creation = OptionalLong.of(recovery.getTimeMs());
        } else if (!before.containsExisting(name)
                && existsIn(after)
                && namespace.getCreatedMs() <= before.getTimeMs()) {
            deletion = OptionalLong.of(recovery.getTimeMs());
        }
    }

    private boolean existsIn(Manifest manifest) {
        return manifest.containsExisting(name) && manifest.getExistingOrThrow(name) == namespace.getEpoch();
    }
}
