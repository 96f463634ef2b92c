package dev.skein.server.gateway.console.api;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.ListChannelsResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.admin.AdminService;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.RelayedCredential;
import dev.skein.server.peer.UnaryAnswer;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.wire.Errors;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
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
    private final Operator operator;
    private final NodeId self;
    private final long deadlineNanos;

    /** Nodes that failed to respond are tried last, so that a search does not wait for them once per shard. */
    private final Set<NodeId> unresponsive = ConcurrentHashMap.newKeySet();

    /** @param blocking runs the reads of local replicas */
    ReplicaChannels(MessagingServices services, Executor blocking, String namespace, Operator operator) {
        this.services = services;
        this.blocking = blocking;
        this.namespace = namespace;
        this.operator = operator;
        this.self = services.parts().self().node();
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
        return read(request, nearestFirst(new ShardId(namespace, shard)).iterator());
    }

    private CompletableFuture<Optional<List<ChannelSummary>>> read(
            ListChannelsRequest request, Iterator<NodeId> nodes) {
        if (!nodes.hasNext() || services.parts().time().nanoTime() - deadlineNanos >= 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        NodeId node = nodes.next();
        return CompletableFuture.completedFuture(request)
                .thenCompose(asked -> node.equals(self) ? local(asked) : remote(node, asked))
                .thenApply(response -> Optional.of(response.getChannelsList()))
                .exceptionallyCompose(failure -> {
                    Error error = ChannelReads.errorOf(failure);
                    if (Errors.retryClass(error.getReason()) == RetryClass.RETRY_CLASS_NEVER) {
                        throw new ReplicationException(error);
                    }
                    if (error.getReason() == Reason.REASON_READ_NOT_CONFIRMED) {
                        unresponsive.add(node);
                    }
                    return read(request, nodes);
                });
    }

    private CompletableFuture<ListChannelsResponse> local(ListChannelsRequest request) {
        ShardReplica replica = services.parts()
                .replication()
                .replica(new ShardId(namespace, request.getShard()))
                .filter(ShardReplica::hasState)
                .orElseThrow(() -> noReplica(self));
        return CompletableFuture.supplyAsync(() -> AdminService.channels(replica, request), blocking)
                .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A gateway's certificate permits no admin call, so a gateway passes on the operator's credential. */
    private CompletableFuture<ListChannelsResponse> remote(NodeId node, ListChannelsRequest request) {
        Channel channel = services.peers().to(node).orElseThrow(() -> noReplica(node));
        if (services.shards().node(self).isEmpty()) {
            return new RelayedCredential(operator.authorization(), operator.address())
                    .call(channel, AdminGrpc.getListChannelsMethod(), request, READ_TIMEOUT);
        }
        return UnaryAnswer.of(response -> AdminGrpc.newStub(channel)
                .withDeadlineAfter(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .listChannels(request, response));
    }

    private List<NodeId> nearestFirst(ShardId shard) {
        Neighbours neighbours = services.parts().neighbours();
        return services.shards().replicas(shard).stream()
                .map(node -> new Ranked(
                        node,
                        unresponsive.contains(node) || !(node.equals(self) || neighbours.reachable(node)),
                        node.equals(self) ? -1 : rttMicros(node)))
                .sorted(Comparator.comparing(Ranked::suspect).thenComparing(Ranked::rttMicros))
                .map(Ranked::node)
                .toList();
    }

    private long rttMicros(NodeId node) {
        return services.shards()
                .node(node)
                .map(member -> services.parts().neighbours().rttMicros(member.getRegion()))
                .orElse(Long.MAX_VALUE);
    }

    private static ReplicationException noReplica(NodeId node) {
        return new ReplicationException(Reason.REASON_NO_REPLICA, "node " + node + " has no usable replica");
    }

    private record Ranked(NodeId node, boolean suspect, long rttMicros) {}
}
