package dev.skein.client.groups;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Operations on consumer groups. They fail with a {@code SkeinException}. */
public interface Groups {
    /**
     * Creates a group, and completes once its start is fixed in every shard. Fails with {@code ALREADY_EXISTS} if the
     * name is taken. Only this result contains a webhook's secret.
     */
    CompletableFuture<Group> create(GroupSpec spec, GroupStart start);

    /** Like {@link #create}, but nothing is delivered until {@link #resume}. */
    CompletableFuture<Group> createPaused(GroupSpec spec, GroupStart start);

    /** All groups, by name. This does not depend on the leaders of their shards. */
    CompletableFuture<List<Group>> list();

    /** All groups with their total lag and worker count, but without the lists of shards and workers. */
    CompletableFuture<List<GroupStatus>> listWithLag();

    CompletableFuture<GroupStatus> describe(String name);

    /** Discards the group's progress and starts again. All leases end; workers stay connected. */
    CompletableFuture<Group> reset(String name, GroupStart start);

    /** Stops deliveries. Messages in flight can still be acknowledged. */
    CompletableFuture<Group> pause(String name);

    CompletableFuture<Group> resume(String name);

    /** Changes some settings, and keeps the others and the progress. */
    CompletableFuture<Group> update(String name, GroupUpdate update);

    /** Delivers all failing messages now; see {@link #retry(String, String, long)}. */
    default CompletableFuture<Long> retry(String name) {
        return retry(name, "", 0);
    }

    /**
     * Delivers failing messages now, without using an attempt.
     *
     * @param channel empty: all channels
     * @param serial 0: all failing messages of the channel
     * @return how many were waiting
     */
    CompletableFuture<Long> retry(String name, String channel, long serial);

    /**
     * Gives up on a failing message. It becomes a dead letter, or counts as done if the group has no dead-letter
     * channel. Fails with {@code NOT_FOUND} unless the message is failing.
     */
    CompletableFuture<Void> skip(String name, String channel, long serial);

    /** Deletes the group and its progress. Its workers end with {@code NOT_FOUND}. */
    CompletableFuture<Void> delete(String name);
}
