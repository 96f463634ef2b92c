package dev.skein.replication.consumer;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The consumer groups of one shard's replica. Thread-safe, and nothing here blocks. */
public interface ShardGroups {

    /**
     * Sets the groups of the shard's namespace. Call it on every replica, whenever the definitions change and for new
     * replicas. Repeating a call is cheap. The leader deletes the progress of groups that are missing.
     *
     * @param version grows with every creation, reset and deletion of a group
     */
    void define(long version, List<GroupSpec> groups, DispatchContext context);

    /**
     * Attaches a worker, which begins without credit. A refusal arrives as {@link WorkerListener#ended}.
     *
     * @param name identifies the worker in {@link #status}
     */
    ShardWorker attach(String group, String name, WorkerListener listener);

    /**
     * A group's lag and workers in this shard.
     *
     * @return fails with a {@code ReplicationException} unless this replica leads and knows the group
     */
    CompletableFuture<GroupStatus> status(String group);

    /**
     * Delivers failing messages now, without using an attempt.
     *
     * @param channel empty: all
     * @param serial 0: all
     * @return how many were waiting. Fails as {@link #status}
     */
    CompletableFuture<Integer> retry(String group, String channel, long serial);

    /**
     * Treats a failing message as if it had had its last attempt.
     *
     * @return 1 once that is stored, or 0 if the message is not failing. Fails as {@link #status}
     */
    CompletableFuture<Integer> skip(String group, String channel, long serial);
}
