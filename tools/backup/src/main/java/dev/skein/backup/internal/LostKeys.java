package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.Increment;
import dev.skein.proto.backup.v1.HashedKey;
import dev.skein.proto.backup.v1.Manifest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The API keys that a cluster lost without revoking them, in a forced recovery or by being built again. Only the
 * increments before that have them. Used once.
 */
final class LostKeys {

    private final long untilMillis;
    private final Consumer<String> note;
    private final List<HashedKey> found = new ArrayList<>();

    /** The ids of the keys that later increments have, or have revoked. */
    private final Set<String> known = new HashSet<>();

    private @Nullable Manifest next;

    /** The time of the increment after a loss whose keys have not been read yet; 0: none. */
    private long lostByMillis;

    private LostKeys(long untilMillis, Consumer<String> note) {
        this.untilMillis = untilMillis;
        this.note = note;
    }

    /** Returns those that were lost after the restored time, and notes the others. */
    static List<HashedKey> of(BackupDirectory backup, long untilMillis, Consumer<String> note) {
        LostKeys keys = new LostKeys(untilMillis, note);
        backup.forEachIncrement(keys::add);
        return keys.found;
    }

    /** Takes the increments newest first. */
    private void add(Increment increment) {
        Manifest manifest = increment.manifest();
        if (next == null) {
            increment.readKeys(page -> {
                page.getKeysList().forEach(key -> known.add(key.getKey().getId()));
                page.getRevocationsList().stream()
                        .filter(revocation -> !revocation.getKeyId().isEmpty())
                        .forEach(revocation -> known.add(revocation.getKeyId()));
            });
        } else if (ControlHistory.isBrokenBetween(manifest, next)) {
            lostByMillis = next.getTimeMs();
        }
        next = manifest;
        // Lower feature levels may not have recorded that a key was revoked.
        if (lostByMillis != 0 && manifest.hasKeys() && manifest.getControl().getRecordsRecoveries()) {
            read(increment);
            lostByMillis = 0;
        }
    }

    private void read(Increment increment) {
        List<HashedKey> lost = new ArrayList<>();
        increment.readKeys(page -> page.getKeysList().stream()
                .filter(key -> known.add(key.getKey().getId()))
                .forEach(lost::add));
        if (untilMillis < lostByMillis) {
            found.addAll(lost);
        } else if (!lost.isEmpty()) {
            note.accept("API keys that the cluster had lost before the last increment are left out (" + lost.size()
                    + "); to get them, restore until "
                    + Instant.ofEpochMilli(increment.endMillis()));
        }
    }
}
