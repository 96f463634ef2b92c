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
import java.util.stream.Stream;

/**
 * The users that the backup or the restore's cluster lists as erased, each with the time by which their messages had
 * been deleted.
 */
final class ErasedUsers {

    private final Map<String, Long> listed;

    /** The cluster's erasures that the backup lacks. None of its files reflects them. */
    private final Map<String, Long> unlisted;

    /** Whose erasures count. The empty name stands for the whole cluster. */
    private final List<String> namespaces;

    private long newestListedMillis = -1;
    private long newestUnlistedMillis = -1;
    private boolean recorded;

    ErasedUsers(Increment increment, List<TokenRevocation> ofCluster) {
        listed = new HashMap<>();
        unlisted = new TreeMap<>();
        namespaces = List.of("");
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

    private ErasedUsers(ErasedUsers all, List<String> namespaces) {
        this.listed = all.listed;
        this.unlisted = all.unlisted;
        this.namespaces = namespaces;
        this.newestListedMillis = all.newestListedMillis;
        this.newestUnlistedMillis = all.newestUnlistedMillis;
        this.recorded = all.recorded;
    }

    /** With the users who were erased only in a namespace, under its name in the backup or in the cluster. */
    ErasedUsers in(String source, String target) {
        return new ErasedUsers(this, Stream.of("", source, target).distinct().toList());
    }

    /** With those who were erased in further namespaces. */
    ErasedUsers alsoIn(List<String> others) {
        return new ErasedUsers(
                this,
                Stream.concat(namespaces.stream(), others.stream()).distinct().toList());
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
        return namespaces.stream()
                .map(namespace -> Authors.hash(namespace, user))
                .anyMatch(hash -> listed.getOrDefault(hash, -1L) >= Math.max(writtenMillis, coveredMillis)
                        || unlisted.getOrDefault(hash, -1L) >= writtenMillis);
    }

    /** Identifies the erasures that the backup lacks. */
    long unlistedHash() {
        Hasher hasher = Hashing.sha256().newHasher();
        unlisted.forEach((user, millis) -> hasher.putUnencodedChars(user).putLong(millis));
        return hasher.hash().asLong();
    }
}
