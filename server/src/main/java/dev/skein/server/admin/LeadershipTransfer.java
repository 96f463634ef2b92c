package dev.skein.server.admin;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.TransferLeadershipRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.Forwarded;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries the wish for another leader to the shard's present one: once, so that two nodes of different opinion don't play ball. */
public final class LeadershipTransfer {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Replication replication;
    private final PeerCalls peers;

    public LeadershipTransfer(Replication replication, PeerCalls peers) {
        this.replication = replication;
        this.peers = peers;
    }

    /** Asks the shard's leader; fails with {@link ReplicationException}. */
    CompletableFuture<Void> to(ShardId shard, NodeId node) {
        if (Forwarded.isCurrent()) {
            return here(shard, node);
        }
        PeerCall<Void> call = PeerCall.write(TIMEOUT, leader -> forward(leader, shard, node))
                .locally(() -> here(shard, node))
                .attemptTimeout(TIMEOUT)
                .once();
        return peers.atLeader(shard, call);
    }

    private CompletableFuture<Void> here(ShardId shard, NodeId node) {
        Optional<ShardReplica> local = replication.replica(shard).filter(ShardReplica::isLeader);
        if (local.isPresent()) {
            return local.get().transferLeadership(node);
        }
        Optional<NodeId> leader = peers.locations()
                .leaders()
                .leaderOf(shard)
                .filter(each -> !each.equals(peers.locations().self()));
        return CompletableFuture.failedFuture(new ReplicationException(
                leader.map(each -> notLeader(shard, each.value())).orElseGet(() -> noLeader(shard))));
    }

    private CompletableFuture<Void> forward(Peer leader, ShardId shard, NodeId node) {
        TransferLeadershipRequest request = TransferLeadershipRequest.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .setNode(node.value())
                .build();
        return leader.forward(
                        AdminGrpc.getTransferLeadershipMethod(),
                        request,
                        peers.locations().self())
                .thenApply(done -> null);
    }

    private static Error notLeader(ShardId shard, String leader) {
        return Errors.of(Reason.REASON_NOT_LEADER, "shard " + shard + " is led by " + leader, Map.of("leader", leader));
    }

    private static Error noLeader(ShardId shard) {
        return Errors.of(Reason.REASON_NO_LEADER, "shard " + shard + " has no leader; see skein status --shards");
    }
}
