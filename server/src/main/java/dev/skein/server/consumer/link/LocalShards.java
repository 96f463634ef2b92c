package dev.skein.server.consumer.link;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.GroupWorker;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.proto.node.v1.InspectShardResponse;
import dev.skein.proto.node.v1.ShardGroupStatus;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The consumer groups of the shards that this node leads. Thread-safe; never blocks. */
public final class LocalShards {
    private final Replication replication;
    private volatile long controlVersion;

    public LocalShards(Replication replication) {
        this.replication = replication;
        replication.onControl(state -> controlVersion = state.getVersion());
    }

    /** Answers for a shard. A refusal is the response's error. */
    public CompletableFuture<InspectShardResponse> inspect(InspectShardRequest request) {
        ShardId shard = new ShardId(request.getNamespace(), request.getShard());
        if (controlVersion < request.getControlVersion()) {
            return CompletableFuture.completedFuture(
                    refused(Errors.of(Reason.REASON_STARTING, "the node has not received the change yet")));
        }
        return leading(shard)
                .map(replica -> respond(replica, request))
                .orElseGet(() -> CompletableFuture.completedFuture(refused(notLeader(shard))))
                .exceptionally(failure -> refused(PeerErrors.ofRead(failure)));
    }

    /** Empty unless this node leads the shard. */
    Optional<ShardWorker> attach(ShardId shard, String group, String worker, WorkerListener listener) {
        return leading(shard).map(replica -> replica.groups().attach(group, worker, listener));
    }

    /** The refusal for a shard that this node does not lead, with the leader if it is known. */
    Error notLeader(ShardId shard) {
        replication.replica(shard).ifPresent(ShardReplica::needLeader);
        Map<String, String> hint = replication
                .replica(shard)
                .flatMap(ShardReplica::leader)
                .map(leader -> Map.of("leader", leader.value()))
                .orElse(Map.of());
        return Errors.of(Reason.REASON_NOT_LEADER, "the node does not lead shard " + shard, hint);
    }

    private Optional<ShardReplica> leading(ShardId shard) {
        return replication.replica(shard).filter(ShardReplica::isLeader);
    }

    private static CompletableFuture<InspectShardResponse> respond(ShardReplica replica, InspectShardRequest request) {
        FailingMessagesRequest retry = request.getRetry();
        FailingMessagesRequest skip = request.getSkip();
        return switch (request.getActionCase()) {
            case RETRY -> affected(replica.groups().retry(retry.getName(), retry.getChannel(), retry.getSerial()));
            case SKIP -> affected(replica.groups().skip(skip.getName(), skip.getChannel(), skip.getSerial()));
            case ACTION_NOT_SET -> request.getGroupsCount() == 0 ? end(replica) : statuses(replica, request);
        };
    }

    private static CompletableFuture<InspectShardResponse> affected(CompletableFuture<Integer> action) {
        return action.thenApply(messages ->
                InspectShardResponse.newBuilder().setAffected(messages).build());
    }

    private static CompletableFuture<InspectShardResponse> end(ShardReplica replica) {
        return replica.confirmRead()
                .thenApply(confirmed -> InspectShardResponse.newBuilder()
                        .setEpoch(replica.scanner().end().epoch())
                        .setEndIndex(replica.report().appliedIndex())
                        .build());
    }

    private static CompletableFuture<InspectShardResponse> statuses(ShardReplica replica, InspectShardRequest request) {
        List<CompletableFuture<ShardGroupStatus>> statuses = request.getGroupsList().stream()
                .map(group -> replica.groups()
                        .status(group)
                        .thenApply(status -> encode(status, request.getGroupsCount() == 1))
                        .exceptionally(notRunning -> ShardGroupStatus.getDefaultInstance()))
                .toList();
        return CompletableFuture.allOf(statuses.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> InspectShardResponse.newBuilder()
                        .addAllGroups(
                                statuses.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    private static ShardGroupStatus encode(GroupStatus status, boolean withFailing) {
        ShardGroupStatus.Builder wire = ShardGroupStatus.newBuilder()
                .setGeneration(status.generation())
                .addAllFailing(withFailing ? status.failing() : List.of())
                .setLag(GroupLag.newBuilder()
                        .setMessages(status.lagMessages())
                        .setLagMs(status.lagMillis())
                        .setInFlight(status.inFlight())
                        .setRetrying(status.retrying())
                        .setEstimated(status.estimated())
                        .setLost(status.totals().lost())
                        .setDeadLetters(status.totals().deadLetters()));
        for (GroupStatus.Worker worker : status.workers()) {
            wire.addWorkers(GroupWorker.newBuilder().setName(worker.name()).setInFlight(worker.inFlight()));
        }
        return wire.build();
    }

    private static InspectShardResponse refused(Error error) {
        return InspectShardResponse.newBuilder().setError(error).build();
    }
}
