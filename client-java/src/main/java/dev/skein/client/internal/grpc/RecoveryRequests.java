package dev.skein.client.internal.grpc;

import dev.skein.client.recovery.Recovery;
import dev.skein.client.recovery.RecoveryReport;
import dev.skein.client.recovery.RecoveryRequest;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.GroupRecovery;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends recovery requests. Some endpoints are likely to be gone, and a recovery takes much longer than one attempt may.
 * Each attempt therefore asks for the node's status first, and only a node that responds in time gets the long call.
 */
public final class RecoveryRequests implements Recovery {

    private static final long CALL_MINUTES = 15;

    private final AdminCalls calls;

    public RecoveryRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<RecoveryReport> preview(RecoveryRequest request) {
        return send(request, true);
    }

    @Override
    public CompletableFuture<RecoveryReport> recover(RecoveryRequest request) {
        return send(request, false);
    }

    private CompletableFuture<RecoveryReport> send(RecoveryRequest wanted, boolean dryRun) {
        RecoverRequest request = RecoverRequest.newBuilder()
                .addAllLostNodes(wanted.lostNodes())
                .addAllLostRegions(wanted.lostRegions())
                .setHomeRegion(wanted.homeRegion().orElse(""))
                .setDryRun(dryRun)
                .build();
        return calls.<RecoverResponse>send(
                        true,
                        (channel, millis, response) -> AdminGrpc.newStub(channel)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .status(StatusRequest.getDefaultInstance(), new Probe(channel, request, response)))
                .thenApply(RecoveryRequests::report);
    }

    private record Probe(Channel channel, RecoverRequest request, StreamObserver<RecoverResponse> response)
            implements StreamObserver<StatusResponse> {

        @Override
        public void onNext(StatusResponse status) {
            RecoveryGrpc.newStub(channel)
                    .withDeadlineAfter(CALL_MINUTES, TimeUnit.MINUTES)
                    .recover(request, response);
        }

        @Override
        public void onError(Throwable failure) {
            response.onError(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private static RecoveryReport report(RecoverResponse response) {
        return new RecoveryReport(
                response.getLostNodesList(),
                response.getSurvivingNodesList(),
                response.hasControl() ? Optional.of(group(response.getControl())) : Optional.empty(),
                response.getShardsList().stream().map(RecoveryRequests::group).toList(),
                response.getShardsLeft(),
                response.getShardsIntact(),
                response.getNamespacesList().stream()
                        .map(each -> new RecoveryReport.Placement(
                                each.getName(),
                                each.getHomeRegion(),
                                each.getVoters(),
                                each.getBelowGoal(),
                                each.getClosed()))
                        .toList());
    }

    private static RecoveryReport.Group group(GroupRecovery group) {
        return new RecoveryReport.Group(
                group.getNamespace(),
                group.getShard(),
                group.getSource(),
                group.getReplicasList().stream()
                        .map(each -> new RecoveryReport.Replica(
                                each.getNode(),
                                each.getVoter(),
                                each.getLastTerm(),
                                each.getLastIndex(),
                                each.getCommittedIndex(),
                                each.getEntriesMissing()))
                        .toList(),
                Optional.of(group.getLastEntryMs())
                        .filter(millis -> millis != 0)
                        .map(Instant::ofEpochMilli),
                group.getUnconfirmedEntries(),
                group.getEpoch());
    }
}
