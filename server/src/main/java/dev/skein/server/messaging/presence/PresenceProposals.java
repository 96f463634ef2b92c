package dev.skein.server.messaging.presence;

import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ChangePresenceRequest;
import dev.skein.proto.node.v1.ChangePresenceResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.presence.PresenceOutcome.RefusedMember;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.PeerErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Takes changes of presence to a shard's leader, wherever that is. Tries once; thread-safe. */
public final class PresenceProposals {

    /** A commit over continents, and some. */
    static final long TIMEOUT_MILLIS = 2_000;

    private final Replication replication;
    private final PeerCalls peers;

    public PresenceProposals(Replication replication, PeerCalls peers) {
        this.replication = replication;
        this.peers = peers;
    }

    /** @param whenDone called at most once, on any thread; not at all when the leader's answer is lost here */
    void send(ShardId shard, PresenceChange change, long timeoutMillis, Consumer<PresenceOutcome> whenDone) {
        Duration timeout = Duration.ofMillis(timeoutMillis);
        PeerCall<PresenceOutcome> call = PeerCall.write(timeout, leader -> sendTo(leader, shard, change))
                .locally(() -> sendHere(shard, change))
                .attemptTimeout(timeout)
                .once();
        peers.atLeader(shard, call)
                .exceptionally(failure -> new PresenceOutcome.Refused(PeerErrors.ofWrite(failure)))
                .thenAccept(whenDone);
    }

    private CompletableFuture<PresenceOutcome> sendHere(ShardId shard, PresenceChange change) {
        CompletableFuture<PresenceOutcome> outcome = new CompletableFuture<>();
        replication
                .replica(shard)
                .orElseThrow(() -> new ReplicationException(Reason.REASON_NO_REPLICA, "shard " + shard + " isn't here"))
                .presence()
                .change(change, outcome::complete);
        return outcome;
    }

    private static CompletableFuture<PresenceOutcome> sendTo(Peer leader, ShardId shard, PresenceChange change) {
        ChangePresenceRequest request = ChangePresenceRequest.newBuilder()
                .setGroup(shard.group())
                .setChange(change)
                .build();
        return leader.call(NodeServiceGrpc.getChangePresenceMethod(), request, ChangePresenceResponse::getError)
                .thenApply(PresenceProposals::outcome);
    }

    private static PresenceOutcome outcome(ChangePresenceResponse response) {
        if (response.getUnknownHolder()) {
            return new PresenceOutcome.UnknownHolder();
        }
        return new PresenceOutcome.Applied(response.getRefusedList().stream()
                .map(each -> new RefusedMember(each.getOrdinal(), each.getError()))
                .toList());
    }
}
