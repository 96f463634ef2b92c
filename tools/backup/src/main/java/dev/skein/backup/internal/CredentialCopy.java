package dev.skein.backup.internal;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.Increment;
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

    private final BackupCalls calls;
    private final boolean withKeys;

    CredentialCopy(BackupCalls calls, boolean withKeys) {
        this.calls = calls;
        this.withKeys = withKeys;
    }

    /** Fetches the first page now, and the others as they are read. A node before 0.3.0 always sends the keys. */
    Stream<Keys> export() {
        return Stream.iterate(
                        Optional.of(calls.exportKeys(0, withKeys)),
                        Optional::isPresent,
                        page -> page.map(ExportKeysResponse::getNextPage)
                                .filter(next -> next != 0)
                                .map(next -> calls.exportKeys(next, withKeys)))
                .map(page -> page.orElseThrow().getKeys())
                .map(keys -> withKeys ? keys : keys.toBuilder().clearKeys().build());
    }

    /** Checks the file before the cluster is changed. The keys of an earlier increment may have been revoked since. */
    void check(BackupDirectory backup, Increment listing) {
        Increment last = backup.lastIncrement();
        if (withKeys && !last.manifest().hasKeys()) {
            String text = "the last increment of " + backup.root() + " was created without API keys";
            throw new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of());
        }
        listing.readKeys(page -> {});
    }

    /**
     * Returns how many keys the cluster did not have.
     *
     * @param last the backup's last increment with revocations
     */
    int restore(BackupDirectory backup, Increment last, long untilMillis, Consumer<String> note) {
        if (!last.hasRevocations()) {
            note.accept("token revocations are not restored: the last increment was created by an earlier release");
        } else if (last.revocationsIncrement() < backup.catalog().getIncrements()) {
            note.accept("token revocations are those of increment "
                    + last.revocationsIncrement()
                    + ": the later ones were created by an earlier release");
        }
        List<HashedKey> keys = new ArrayList<>(withKeys ? LostKeys.of(backup, untilMillis, note) : List.of());
        last.readKeys(page -> {
            keys.addAll(withKeys ? page.getKeysList() : List.of());
            int size = page.getRevocationsCount() > REVOCATIONS_PER_CALL ? REVOCATIONS_PER_CALL : RECORDS_PER_CALL;
            portions(page.getRevocationsList(), size)
                    .forEach(some -> calls.importKeys(
                            Keys.newBuilder().addAllRevocations(some).build()));
            portions(page.getErasedUsersList(), REVOCATIONS_PER_CALL)
                    .forEach(some -> calls.importKeys(
                            Keys.newBuilder().addAllErasedUsers(some).build()));
        });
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
