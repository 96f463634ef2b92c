package dev.skein.client.erasure;

import java.util.List;

/**
 * How far the erasure of a user is.
 *
 * @param cursor resumes it from here; empty when it is complete
 * @param deleted messages so far, without the changes that went with them
 * @param scanned messages read so far
 * @param shardsDone shards that have been searched
 * @param pending after the search: the replicas that may still have the bytes
 * @param notReached when it is complete: where the user's data may remain, for people
 */
public record UserErasureReport(
        String cursor,
        long deleted,
        long scanned,
        int shardsDone,
        int shards,
        List<ErasureReport.Pending> pending,
        List<String> notReached) {
    public UserErasureReport {
        pending = List.copyOf(pending);
        notReached = List.copyOf(notReached);
    }

    /** Whether it is complete. */
    public boolean erased() {
        return cursor.isEmpty();
    }
}
