package dev.skein.replication.host;

import com.google.common.util.concurrent.Futures;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.GetReplicaRequest;
import dev.skein.proto.replication.v1.GetReplicaResponse;
import dev.skein.proto.replication.v1.GetStatesRequest;
import dev.skein.proto.replication.v1.GetStatesResponse;
import dev.skein.proto.replication.v1.GroupStates;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import dev.skein.proto.replication.v1.StatePoint;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells other nodes the states of this node's replicas. Reads snapshots only. */
final class StateCheckService extends StateCheckGrpc.StateCheckImplBase {

    /** Changes whenever a digest of the same entries does: then nodes of both versions don't compare. */
    static final int DIGEST_VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(StateCheckService.class);
    private static final long TIMEOUT_MILLIS = 2_000;

    private final Supplier<Map<String, HostedShard>> shards;
    private final ClusterClock clock;

    /**
     * The service.
     *
     * @param shards the replicas here, by group
     */
    StateCheckService(Supplier<Map<String, HostedShard>> shards, TimeSource time) {
        this.shards = shards;
        this.clock = ClusterClock.of(time);
    }

    @Override
    public void getStates(GetStatesRequest request, StreamObserver<GetStatesResponse> responses) {
        GetStatesResponse.Builder response = GetStatesResponse.newBuilder().setDigestVersion(DIGEST_VERSION);
        Set<String> wanted = new HashSet<>(request.getGroupsList());
        shards.get().forEach((group, shard) -> {
            if (wanted.contains(group)) {
                response.addGroups(states(group, shard.statePoints()));
            }
        });
        answer(response.setWallClockMs(clock.machineMillis()).build(), responses);
    }

    private static GroupStates states(String group, Map<Long, Long> points) {
        GroupStates.Builder states = GroupStates.newBuilder().setGroup(group);
        points.forEach((index, digest) ->
                states.addPoints(StatePoint.newBuilder().setIndex(index).setDigest(digest)));
        return states.build();
    }

    @Override
    public void getReplica(GetReplicaRequest request, StreamObserver<GetReplicaResponse> responses) {
        answer(
                Optional.ofNullable(shards.get().get(request.getGroup()))
                        .map(StateCheckService::replica)
                        .orElse(GetReplicaResponse.getDefaultInstance()),
                responses);
    }

    private static GetReplicaResponse replica(HostedShard shard) {
        GetReplicaResponse.Builder replica = GetReplicaResponse.newBuilder()
                .setAppliedIndex(shard.report().appliedIndex())
                .setWhole(shard.isWhole());
        shard.settled()
                .ifPresent(settled -> replica.addAllMembers(settled.members())
                        .setTerm(settled.term())
                        .setIndex(settled.index()));
        return replica.build();
    }

    private static <T> void answer(T response, StreamObserver<T> responses) {
        responses.onNext(response);
        responses.onCompleted();
    }

    /** Reads the clock of another node with a state check for no groups. */
    static ClockPoller.Reader clockReader(RaftLinks links) {
        return (node, wallMillis) -> {
            Optional<? extends Channel> link = links.channel(node);
            link.ifPresent(channel -> request(node, channel, GetStatesRequest.getDefaultInstance(), response -> {
                if (response.getWallClockMs() > 0) {
                    wallMillis.accept(response.getWallClockMs());
                }
            }));
            return link.isPresent();
        };
    }

    /** Calls this service on another node. A gRPC thread takes the response; a failure is only logged. */
    static void request(NodeId node, Channel channel, GetStatesRequest request, Consumer<GetStatesResponse> then) {
        var call = StateCheckGrpc.newFutureStub(channel)
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .getStates(request);
        Runnable done = () -> {
            try {
                then.accept(Futures.getDone(call));
            } catch (ExecutionException | RejectedExecutionException failed) {
                LOG.debug("no clock or state digests from {}: {}", node, failed.toString());
            }
        };
        call.addListener(done, Runnable::run);
    }
}
