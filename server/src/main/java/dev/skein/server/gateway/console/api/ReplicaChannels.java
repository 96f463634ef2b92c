package dev.skein.server.gateway.console.api;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.ListChannelsResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.admin.AdminService;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Reads each shard's channels from its nearest replica that responds. Thread-safe; one instance serves one search. */
final class ReplicaChannels implements ChannelSearch.Shards {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    /** Reached: the remaining shards count as unavailable. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);

    private final MessagingServices services;
    private final Executor blocking;
    private final String namespace;

    private final long deadlineNanos;

    /** A search waits for a node once, and not once per shard. */
    private final Set<NodeId> unresponsive = ConcurrentHashMap.newKeySet();

    /** @param blocking runs the reads of local replicas */
    ReplicaChannels(MessagingServices services, Executor blocking, String namespace) {
        this.services = services;
        this.blocking = blocking;
        this.namespace = namespace;

        this.deadlineNanos = services.parts().time().nanoTime() + SEARCH_TIMEOUT.toNanos();
    }

    @Override
    public CompletableFuture<Optional<List<ChannelSummary>>> read(int shard, String prefix, String after, int limit) {
        ListChannelsRequest request = ListChannelsRequest.newBuilder()
                .setNamespace(namespace)
                .setShard(shard)
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit(limit)
                .build();
        Duration timeLeft =
                Duration.ofNanos(deadlineNanos - services.parts().time().nanoTime());
        if (timeLeft.isNegative()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ShardId id = new ShardId(namespace, shard);
        PeerCall<ListChannelsResponse> call = PeerCall.read(timeLeft, replica -> unlessUnresponsive(replica, request))
                .locally(() -> local(id, request))
                .attemptTimeout(READ_TIMEOUT)
                .oncePerNode();
        return services.calls()
                .atReplica(id, call)
                .thenApply(response -> Optional.of(response.getChannelsList()))
                .exceptionally(failure -> {
                    Error error = PeerErrors.ofRead(failure);
                    if (PeerErrors.isFinal(error)) {
                        throw new ReplicationException(error);
                    }
                    return Optional.empty();
                });
    }

    private CompletableFuture<ListChannelsResponse> local(ShardId shard, ListChannelsRequest request) {
        ShardReplica replica = services.parts().locations().replicas().requireLocal(shard);
        return CompletableFuture.supplyAsync(() -> AdminService.channels(replica, request), blocking)
                .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<ListChannelsResponse> unlessUnresponsive(Peer replica, ListChannelsRequest request) {
        if (unresponsive.contains(replica.node())) {
            throw new ReplicationException(Reason.REASON_NO_REPLICA, "node " + replica.node() + " does not respond");
        }
        return replica.call(AdminGrpc.getListChannelsMethod(), request).whenComplete((response, failure) -> {
            if (failure != null && PeerErrors.ofRead(failure).getReason() == Reason.REASON_READ_NOT_CONFIRMED) {
                unresponsive.add(replica.node());
            }
        });
    }
}
