package dev.skein.systemtests.faults.soak;

import dev.skein.client.Deletion;
import dev.skein.client.SkeinClient;
import dev.skein.local.process.Progress;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Makes a new cluster as full as an old one. Each shard remembers its last 4,096 deletions, and the soak's traffic
 * would take half a day to get there. Until then the disk would grow as if something leaked.
 */
final class PastDeletions {

    /** With a margin, because channels do not spread evenly over the shards. */
    private static final int PER_SHARD = 4_400;

    private static final int AT_ONCE = 200;
    private static final int REPORTED_EVERY = 25 * AT_ONCE;

    private PastDeletions() {}

    /** Purges channels that do not exist, so no reader is affected. Blocks. */
    static void make(SkeinClient operator, int shards, Progress progress) {
        int total = shards * PER_SHARD;
        for (int done = 0; done < total; done += AT_ONCE) {
            if (done % REPORTED_EVERY == 0) {
                progress.say("filling the records of deletions: " + done + " of " + total);
            }
            CompletableFuture.allOf(IntStream.range(done, done + AT_ONCE)
                            .mapToObj(i -> Deletion.purge(Conversation.channel("past-room-" + i)))
                            .map(operator.deletions()::delete)
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
    }
}
