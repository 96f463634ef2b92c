package dev.skein.server.messaging.deletion;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.RemoveMessagesRequest;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.messaging.source.ReaderPool;
import dev.skein.server.peer.locate.ShardMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Proposes or previews a removal at this node's replica. */
public final class LocalRemovals {

    private final Replication replication;
    private final ShardMap shards;
    private final ReaderPool readers;

    public LocalRemovals(Replication replication, ShardMap shards, ReaderPool readers) {
        this.replication = replication;
        this.shards = shards;
        this.readers = readers;
    }

    /** Fails with {@link ReplicationException}. */
    public CompletableFuture<RemovalResult> remove(RemoveMessagesRequest request) {
        return CompletableFuture.completedFuture(request)
                .thenApply(this::replica)
                .thenCompose(replica -> {
                    if (request.getDryRun()) {
                        return replica.confirmRead()
                                .thenCompose(
                                        confirmed -> readers.read(() -> replica.previewRemoval(request.getRemoval())));
                    }
                    return replica.remove(
                            request.getRemoval(),
                            request.hasNotice()
                                    ? Optional.of(request.getNotice().toByteString())
                                    : Optional.empty());
                });
    }

    /** The caller has found the namespace, so a node that disagrees is only early or late. */
    private ShardReplica replica(RemoveMessagesRequest request) {
        try {
            return shards.shardOf(ChannelName.parse(request.getRemoval().getChannel()))
                    .filter(shard -> shard.group().equals(request.getGroup()))
                    .flatMap(replication::replica)
                    .filter(ShardReplica::hasState)
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_NO_REPLICA,
                            Checks.text("shard", request.getGroup(), "one with a replica on this node")));
        } catch (IllegalArgumentException invalid) {
            throw new ReplicationException(Reason.REASON_INVALID_CHANNEL, String.valueOf(invalid.getMessage()));
        }
    }
}
