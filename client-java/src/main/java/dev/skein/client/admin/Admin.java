package dev.skein.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Operations on the cluster. Any node answers; changes are carried to where they belong. Failures are {@code SkeinException}s. */
public interface Admin {

    /** Creates a namespace. */
    CompletableFuture<Namespace> createNamespace(NamespaceSpec spec);

    /** Changes a namespace. */
    CompletableFuture<Namespace> alterNamespace(NamespaceChange change);

    /** What {@link #deleteNamespace} would remove. Changes nothing, and needs the same permission. */
    CompletableFuture<NamespaceContents> previewDeleteNamespace(String name);

    /**
     * Deletes a namespace and all its messages. Its name can be used again. Needs {@link Permission#DELETE_NAMESPACE}.
     *
     * @param epoch its {@link Namespace#epoch}, so that a retry never deletes a later namespace of the same name
     */
    CompletableFuture<Void> deleteNamespace(String name, long epoch);

    /** A page of the audit log, newest first. Needs {@link Permission#AUDIT}. */
    CompletableFuture<AuditPage> audit(AuditQuery query);

    /** Whether stopping a node now would leave every shard and the control group available. */
    CompletableFuture<StopCheck> checkStop(String node);

    /** All namespaces. */
    CompletableFuture<List<Namespace>> namespaces();

    /**
     * The cluster as the answering node knows it.
     *
     * @param everyShard include every shard, not only those in trouble
     */
    CompletableFuture<ClusterStatus> status(boolean everyShard);

    /**
     * Stops a node taking sessions and hands its leaderships away.
     *
     * @param node its name; with {@code SkeinClient.adminAt} an empty one means the node asked
     */
    CompletableFuture<DrainProgress> drain(String node);

    /** Takes a drain back. */
    CompletableFuture<DrainProgress> undoDrain(String node);

    /**
     * Goes on taking a node out of the cluster for good: its replicas move to others, its sessions go elsewhere, and when nobody needs it any more it is forgotten. Call it
     * again until that is so.
     */
    CompletableFuture<RemovalProgress> removeNode(String node);

    /** Hands a shard's leadership to a node. Completes when asked, not when done. */
    CompletableFuture<Void> transferLeadership(String namespace, int shard, String node);

    /**
     * The answering node's own history of a shard, every retained message. Use {@code SkeinClient.adminAt} to ask a particular node.
     *
     * @param rows called for each row, in order, on one thread; must not block for long
     * @return completes after the last row
     */
    CompletableFuture<Void> dumpReplica(String namespace, int shard, Consumer<ReplicaRow> rows);

    /**
     * Channels of a shard that have had messages, as the answering node's own replica knows them, some at a time and in the order of their names' bytes. Use
     * {@code SkeinClient.adminAt} to ask a node that has a replica.
     *
     * @param prefix full names begin so, {@code orders:2026-}; empty: all
     * @param after the last channel of the page before; empty: from the beginning
     * @return the next ones; none when there are no more
     */
    CompletableFuture<List<ChannelRow>> channels(String namespace, int shard, String prefix, String after);

    /** Takes a snapshot of every replica of the answering node; gives their number. */
    CompletableFuture<Integer> snapshot();

    /** Makes an API key. An attempt whose outcome isn't known may have made one that nobody knows the secret of. */
    CompletableFuture<CreatedKey> createKey(KeySpec spec);

    /** The hooks that the cluster requires. Each node adds its own when it starts. */
    CompletableFuture<List<RequiredHook>> requiredHooks();

    /** Lets nodes serve users without a hook, until a node starts with it again. Needs feature level 9. */
    CompletableFuture<Void> removeHook(RequiredHook hook);

    /** All API keys, without their secrets. */
    CompletableFuture<List<AccessKey>> keys();

    /**
     * Ends an API key for good, and all sessions that came with it. Like every revocation, it completes once all nodes
     * enforce it. If some do not confirm that, it stays stored and fails with {@code REVOCATION_PENDING}.
     *
     * @return whether the cluster had the key, now or before an earlier revocation
     */
    CompletableFuture<Boolean> revokeKey(String id);

    /** Ends the token with this {@code jti}, and all sessions that came with it. */
    CompletableFuture<Void> revokeToken(String id);

    /**
     * As {@link #revokeToken(String)}, but the cluster frees the entry once the token has expired. Use it for logouts.
     *
     * @param expires the token's {@code exp}; with an earlier time, the token may become valid again
     */
    CompletableFuture<Void> revokeToken(String id, Instant expires);

    /** Ends all tokens of this {@code sub} that were issued before now, and all sessions that came with them. */
    CompletableFuture<Void> revokeSubject(String subject);

    /** The same for the tokens whose capabilities name one namespace. A tenant's key needs no namespace. */
    CompletableFuture<Void> revokeSubject(String namespace, String subject);

    /** What each namespace uses, by name. A tenant's key gets its own. */
    CompletableFuture<List<NamespaceUsage>> usage();

    /**
     * How far a removal has come.
     *
     * @param removed the node is no member any more, and its process can be stopped
     * @param shardsLeft shards that still need it: it votes there, or the others don't have all messages yet
     * @param sessionsLeft sessions still open
     */
    record RemovalProgress(boolean removed, int shardsLeft, int sessionsLeft) {}

    /**
     * How far a drain has come.
     *
     * @param shardsLed leaderships still to hand over
     * @param sessions sessions still open
     */
    record DrainProgress(int shardsLed, int sessions) {}
}
