package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.Increment;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.backup.v1.ExportKeysResponse;
import dev.skein.proto.backup.v1.HashedKey;
import dev.skein.proto.backup.v1.ImportKeysResponse;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies API keys on request, and always the revocations and erased users: without them, a revoked token could read the
 * restored messages in a new cluster. One page is in memory at a time.
 */
final class CredentialCopy {

    /** Each takes a round of the control group. */
    private static final int RECORDS_PER_CALL = 16;

    /** From feature level 7 on, so many revocations take one round. Earlier clusters never have more in all. */
    private static final int REVOCATIONS_PER_CALL = 4_096;

    /** The origin of no namespace. */
    private static final long NO_ORIGIN = -1;

    private final BackupCalls calls;

    CredentialCopy(BackupCalls calls) {
        this.calls = calls;
    }

    /** Fetches the first page now, and the others as they are read. A node before 0.3.0 always sends the keys. */
    Stream<Keys> export(boolean withKeys) {
        return Stream.iterate(
                        Optional.of(calls.exportKeys(0, withKeys)),
                        Optional::isPresent,
                        page -> page.map(ExportKeysResponse::getNextPage)
                                .filter(next -> next != 0)
                                .map(next -> calls.exportKeys(next, withKeys)))
                .map(page -> page.orElseThrow().getKeys())
                .map(keys -> withKeys ? keys : keys.toBuilder().clearKeys().build());
    }

    /** Reads the API keys to restore. The cluster refuses those that the newest list of revocations names. */
    static List<HashedKey> readKeys(RestorePoint point, Consumer<String> note) {
        List<HashedKey> keys = new ArrayList<>();
        Increment source = withKeys(point, note);
        source.readKeys(page -> page.getKeysList().forEach(key -> keys.add(bound(key, source.manifest()))));
        return keys;
    }

    /** An unbound capability opens only the namespace that had its name in that increment, if there was one. */
    private static HashedKey bound(HashedKey key, Manifest manifest) {
        HashedKey.Builder bound = key.toBuilder();
        for (Capability.Builder capability : bound.getKeyBuilder().getCapabilitiesBuilderList()) {
            int colon = capability.getChannels().indexOf(':');
            if (capability.getNamespaceOrigin() == 0 && colon > 0) {
                String namespace = capability.getChannels().substring(0, colon);
                capability.setNamespaceOrigin(manifest.getExistingOrDefault(namespace, NO_ORIGIN));
            }
        }
        return bound.build();
    }

    /**
     * The increment whose API keys are restored: the last one of the restored history. Keys belong to the control
     * group, so its history ends theirs too.
     */
    private static Increment withKeys(RestorePoint point, Consumer<String> note) {
        List<Increment> increments = new ArrayList<>();
        point.backup().forEachIncrement(increments::addFirst);
        long removalsUntil = RestorePlan.removalsUntilMillis(point.options());
        int historyEnd = point.plans().stream()
                .mapToInt(plan -> plan.historyEnd().orElse(Integer.MAX_VALUE))
                .max()
                .orElse(Integer.MAX_VALUE);
        Increment chosen = increments.getFirst();
        for (Increment next : increments.subList(1, increments.size())) {
            Manifest manifest = next.manifest();
            if (manifest.getIncrement() > historyEnd
                    || (manifest.getTimeMs() > removalsUntil
                            && ControlHistory.isBrokenBetween(chosen.manifest(), manifest))) {
                break;
            }
            chosen = next;
        }
        if (!chosen.equals(increments.getLast())
                && !chosen.manifest().getControl().getRecordsRecoveries()) {
            note.accept("API keys are those of the last increment: the earlier history is from a release that did not"
                    + " record every revoked key");
            chosen = increments.getLast();
        }
        if (!increments.getLast().hasRevocations()) {
            // Nothing would tell which of an earlier history's keys have been revoked.
            chosen = increments.getLast();
        }
        if (!chosen.manifest().hasKeys()) {
            String text = "increment " + chosen.manifest().getIncrement() + " of "
                    + point.backup().root() + ", the last of the restored history, was created without API keys";
            throw new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of());
        }
        return chosen;
    }

    /** @param last the backup's last increment with revocations */
    void restoreRevocations(BackupDirectory backup, Increment last, Consumer<String> note) {
        if (!last.hasRevocations()) {
            note.accept("token revocations are not restored: the last increment was created by an earlier release");
        } else if (last.revocationsIncrement() < backup.catalog().getIncrements()) {
            note.accept("token revocations are those of increment "
                    + last.revocationsIncrement()
                    + ": the later ones were created by an earlier release");
        }
        importRevocations(last);
        // Before 0.2.0, a cluster that had lost its revocations continued a backup without them.
        List<Increment> increments = new ArrayList<>();
        backup.forEachIncrement(increments::addFirst);
        for (int i = 1; i < increments.size(); i++) {
            Manifest next = increments.get(i).manifest();
            if (!next.getControl().getRecordsRecoveries()
                    && ControlHistory.isBrokenBetween(increments.get(i - 1).manifest(), next)) {
                importRevocations(increments.get(i - 1));
            }
        }
    }

    private void importRevocations(Increment increment) {
        increment.readKeys(page -> {
            int size = page.getRevocationsCount() > REVOCATIONS_PER_CALL ? REVOCATIONS_PER_CALL : RECORDS_PER_CALL;
            portions(page.getRevocationsList(), size)
                    .forEach(some -> calls.importKeys(
                            Keys.newBuilder().addAllRevocations(some).build()));
            portions(page.getErasedUsersList(), REVOCATIONS_PER_CALL)
                    .forEach(some -> calls.importKeys(
                            Keys.newBuilder().addAllErasedUsers(some).build()));
        });
    }

    /** Call it after the revocations are restored. Returns how many keys the cluster did not have. */
    int restoreKeys(List<HashedKey> keys, Consumer<String> note) {
        int added = 0;
        for (List<HashedKey> some : portions(keys, RECORDS_PER_CALL)) {
            ImportKeysResponse response =
                    calls.importKeys(Keys.newBuilder().addAllKeys(some).build());
            added += response.getKeysAdded();
            response.getKeysRevokedList()
                    .forEach(id -> note.accept("API key " + id + " is left out, because it was revoked"));
        }
        return added;
    }

    /** A later list of revocations covers an increment without one only if the cluster has lost nothing in between. */
    static void noteGap(Increment increment, Manifest next, Consumer<String> note) {
        if (!increment.hasRevocations() && ControlHistory.isBrokenBetween(increment.manifest(), next)) {
            note.accept("token revocations are not restored if the cluster lost them after increment "
                    + increment.manifest().getIncrement() + ", which has no list of them; the same holds for erased"
                    + " users, so erase them again");
        }
    }

    private static <T> List<List<T>> portions(List<T> all, int size) {
        List<List<T>> portions = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            portions.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return portions;
    }
}
