package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.Increment;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.wire.Authors;
import java.util.HashMap;
import java.util.Map;

/** The erased users that an increment lists, each with the time by which their messages had been deleted. */
final class ErasedUsers {

    private final Map<String, Long> millisByHash = new HashMap<>();
    private long newestMillis;
    private boolean recorded;

    ErasedUsers(Increment increment) {
        increment.readKeys(page -> {
            recorded |= page.getRecordsErasures();
            for (TokenRevocation each : page.getErasedUsersList()) {
                millisByHash.merge(each.getErasedUser(), each.getBeforeMs(), Math::max);
                newestMillis = Math.max(newestMillis, each.getBeforeMs());
            }
        });
    }

    /** False if the increment cannot tell whether anybody was erased. */
    boolean isRecorded() {
        return recorded;
    }

    /** Whether any erasure ended at this time or later. */
    boolean anySince(long timeMillis) {
        return !millisByHash.isEmpty() && newestMillis >= timeMillis;
    }

    /** Whether an erasure of this user ended at this time or later. */
    boolean isErasedSince(String user, long timeMillis) {
        return anySince(timeMillis) && millisByHash.getOrDefault(Authors.hash(user), -1L) >= timeMillis;
    }
}
