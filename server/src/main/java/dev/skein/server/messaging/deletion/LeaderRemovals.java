package dev.skein.server.messaging.deletion;

import dev.skein.core.ShardId;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.RemoveMessagesRequest;
import dev.skein.proto.node.v1.RemoveMessagesResponse;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Takes a removal to its shard's leader, and retries through an election. Its request id makes that safe. */
public final class LeaderRemovals {

    /** Shorter than one attempt of the Java client, which then gets the reason and not a timeout of its own. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final LocalRemovals local;
    private final PeerCalls peers;

    public LeaderRemovals(LocalRemovals local, PeerCalls peers) {
        this.local = local;
        this.peers = peers;
    }

    /** Fails with {@link ReplicationException}; with OUTCOME_UNKNOWN if an attempt may have been proposed. */
    CompletableFuture<RemovalResult> remove(ShardId shard, RemoveMessagesRequest request) {
        Function<Peer, CompletableFuture<RemovalResult>> remote = leader -> leader.call(
                        NodeServiceGrpc.getRemoveMessagesMethod(), request, RemoveMessagesResponse::getError)
                .thenApply(RemoveMessagesResponse::getResult);
        PeerCall<RemovalResult> call =
                request.getDryRun() ? PeerCall.read(TIMEOUT, remote) : PeerCall.write(TIMEOUT, remote);
        return peers.atLeader(shard, call.locally(() -> local.remove(request)));
    }
}
