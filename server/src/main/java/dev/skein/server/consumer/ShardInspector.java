package dev.skein.server.consumer;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.proto.node.v1.InspectShardResponse;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.replication.ReplicationException;
import dev.skein.server.consumer.link.LocalShards;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Asks a shard's leader about its log or its groups, and retries through an election. Thread-safe; never blocks. */
final class ShardInspector {
    /** Shorter than one attempt of the Java client, which then gets the reason and not a timeout of its own. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final PeerCalls peers;
    private final LocalShards local;

    ShardInspector(PeerCalls peers, LocalShards local) {
        this.peers = peers;
        this.local = local;
    }

    /**
     * The last response before the deadline; it may be an error.
     *
     * @param groups those that the response reports, in the same order
     * @param leader empty if no node was asked
     */
    record Report(ShardId shard, List<ConsumerGroup> groups, String leader, InspectShardResponse response) {
        /** Whether the leader runs the present generation of the group at this place. */
        boolean has(int place) {
            return place < response.getGroupsCount()
                    && response.getGroups(place).getGeneration()
                            >= groups.get(place).getGeneration();
        }
    }

    /** Asks for the status of groups, or without groups for the end of the log. Never fails. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups) {
        return inspect(shard, groups, 0);
    }

    /** The same, once the leader has a version of the control state. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups, long controlVersion) {
        return inspect(
                shard,
                groups,
                InspectShardRequest.newBuilder()
                        .setControlVersion(controlVersion)
                        .build());
    }

    /** The same with further fields of the request. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups, InspectShardRequest options) {
        InspectShardRequest request =
                request(shard, groups).toBuilder().mergeFrom(options).build();
        Inspection inspection = new Inspection(shard, groups);
        PeerCall<Report> call = PeerCall.read(
                        TIMEOUT,
                        leader ->
                                inspection.at(leader.node(), leader.call(LeasesGrpc.getInspectShardMethod(), request)))
                .locally(() -> inspection.at(peers.locations().self(), local.inspect(request)));
        return peers.atLeader(shard, call).exceptionally(incomplete -> inspection.last);
    }

    static InspectShardRequest request(ShardId shard, List<ConsumerGroup> groups) {
        return InspectShardRequest.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .addAllGroups(
                        groups.stream().map(group -> group.getSpec().getName()).toList())
                .build();
    }

    /** Fails attempts whose response is incomplete, and keeps the last one. */
    private static final class Inspection {
        private final ShardId shard;
        private final List<ConsumerGroup> groups;
        private volatile Report last;

        Inspection(ShardId shard, List<ConsumerGroup> groups) {
            this.shard = shard;
            this.groups = groups;
            this.last = noLeader("", "shard " + shard + " has no leader");
        }

        CompletableFuture<Report> at(NodeId node, CompletableFuture<InspectShardResponse> attempt) {
            last = noLeader(node.value(), "node " + node + " did not respond for shard " + shard);
            return attempt.thenApply(response -> {
                Report report = new Report(shard, groups, node.value(), response);
                last = report;
                if (response.getError().getReason() == Reason.REASON_NOT_LEADER) {
                    throw new ReplicationException(response.getError());
                }
                if (response.hasError() || !IntStream.range(0, groups.size()).allMatch(report::has)) {
                    throw new ReplicationException(Reason.REASON_STARTING, "the leader does not run the groups yet");
                }
                return report;
            });
        }

        private Report noLeader(String node, String text) {
            Error error = Errors.of(Reason.REASON_NO_LEADER, text);
            return new Report(
                    shard,
                    groups,
                    node,
                    InspectShardResponse.newBuilder().setError(error).build());
        }
    }
}
