package dev.skein.server.cluster.home;

import dev.skein.proto.replication.v1.NodeSurveyGrpc;
import dev.skein.proto.replication.v1.SurveyRequest;
import dev.skein.proto.replication.v1.SurveyResponse;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.balance.home.MeasuredTiming;
import dev.skein.server.messaging.publish.PublisherCounts;
import io.grpc.stub.StreamObserver;

/** Reports a storage node's publish counts and configured timing to the control leader. Thread-safe. */
public final class SurveyService extends NodeSurveyGrpc.NodeSurveyImplBase {

    private final PublisherCounts counts;
    private final SurveyResponse timing;

    public SurveyService(PublisherCounts counts, RaftTiming zoneTiming, RaftTiming regionTiming) {
        this.counts = counts;
        this.timing = SurveyResponse.newBuilder()
                .setTimingLimits(MeasuredTiming.limits(zoneTiming, regionTiming))
                .setMeasuredTiming(regionTiming.followsRoundTrips())
                .build();
    }

    @Override
    public void survey(SurveyRequest request, StreamObserver<SurveyResponse> out) {
        out.onNext(report());
        out.onCompleted();
    }

    SurveyResponse report() {
        return timing.toBuilder().addAllCounts(counts.drain()).build();
    }
}
