package dev.skein.backup.internal;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.skein.backup.internal.format.Increment;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.wire.Authors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The users that the backup or the restore's cluster lists as erased, each with the time by which their messages had
 * been deleted.
 */
final class ErasedUsers {

    private final Map<String, Long> listed = new HashMap<>();

    /** The cluster's erasures that the backup lacks. None of its files reflects them. */
    private final Map<String, Long> unlisted = new TreeMap<>();

    private long newestListedMillis = -1;
    private long newestUnlistedMillis = -1;
    private boolean recorded;

    ErasedUsers(Increment increment, List<TokenRevocation> ofCluster) {
        increment.readKeys(page -> {
            recorded |= page.getRecordsErasures();
            for (TokenRevocation each : page.getErasedUsersList()) {
                listed.merge(each.getErasedUser(), each.getBeforeMs(), Math::max);
                newestListedMillis = Math.max(newestListedMillis, each.getBeforeMs());
            }
        });
        for (TokenRevocation each : ofCluster) {
            if (each.getBeforeMs() > listed.getOrDefault(each.getErasedUser(), -1L)) {
                unlisted.put(each.getErasedUser(), each.getBeforeMs());
                newestUnlistedMillis = Math.max(newestUnlistedMillis, each.getBeforeMs());
            }
        }
    }

    /** False if the increment cannot tell whether anybody was erased. */
    boolean isRecorded() {
        return recorded;
    }

    /** Whether {@link #isErased} can be true for any user. */
    boolean mayBeErased(long writtenMillis, long coveredMillis) {
        return newestListedMillis >= Math.max(writtenMillis, coveredMillis) || newestUnlistedMillis >= writtenMillis;
    }

    /**
     * Whether an erasure removes what a user wrote at a time.
     *
     * @param coveredMillis the file that holds it reflects the backup's erasures before this time
     */
    boolean isErased(String user, long writtenMillis, long coveredMillis) {
        if (!mayBeErased(writtenMillis, coveredMillis)) {
            return false;
        }
        String hash = Authors.hash(user);
        return listed.getOrDefault(hash, -1L) >= Math.max(writtenMillis, coveredMillis)
                || unlisted.getOrDefault(hash, -1L) >= writtenMillis;
    }

    /** Identifies the erasures that the backup lacks. */
    long unlistedHash() {
        Hasher hasher = Hashing.sha256().newHasher();
        unlisted.forEach((user, millis) -> hasher.putUnencodedChars(user).putLong(millis));
        return hasher.hash().asLong();
    }
}
