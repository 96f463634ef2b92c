package dev.skein.replication.balance.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.SurveyResponse;
import dev.skein.replication.RaftTiming;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NetworkTrackerTest {

    private static final SurveyResponse AUTO = response(500, true);
    private static final SurveyResponse SET = response(2_000, false);

    private final NetworkTracker tracker = new NetworkTracker();
    private final ControlState.Builder state = ControlState.newBuilder();
    private Set<String> gatewayRegions = Set.of();

    NetworkTrackerTest() {
        state.addNodesBuilder().setNode("us-a").setRegion("us");
        state.addNodesBuilder().setNode("ap-a").setRegion("ap");
    }

    @Test
    void commitsOnceWhileNothingChanges() {
        assertEquals(1, commitsDuring(Map.of("us-a", AUTO, "ap-a", AUTO)));
        assertEquals(OptionalInt.of(215), RoundTrips.of(state.getNetwork()).millis("us", "ap"));
        assertFalse(state.getNetwork().hasTimingLimits());
    }

    @Test
    void commitsNothingUntilSomethingUsesTheRoundTrips() {
        assertEquals(0, commitsDuring(Map.of("us-a", SET, "ap-a", SET)));

        state.addNamespacesBuilder().getSpecBuilder().setAutoHome(true);

        assertEquals(1, commitsDuring(Map.of("us-a", SET, "ap-a", SET)));
    }

    @Test
    void aSetTimingBindsTheOthersUntilItsNodeIsRemovedAndNotOnlyDown() {
        commitsDuring(Map.of("us-a", AUTO, "ap-a", SET));
        assertEquals(2_000, state.getNetwork().getTimingLimits().getRegionTimeoutMs());

        assertEquals(0, commitsDuring(Map.of("us-a", AUTO)));

        state.removeNodes(1);
        commitsDuring(Map.of("us-a", AUTO));
        assertFalse(state.getNetwork().hasTimingLimits());
    }

    @Test
    void measuresARegionThatHasOnlyGateways() {
        gatewayRegions = Set.of("sa");

        commitsDuring(Map.of("us-a", AUTO, "ap-a", AUTO));

        assertEquals(OptionalInt.of(215), RoundTrips.of(state.getNetwork()).millis("sa", "us"));
    }

    private int commitsDuring(Map<String, SurveyResponse> responses) {
        int commits = 0;
        for (int survey = 0; survey < 20; survey++) {
            var next = tracker.next(state.build(), responses, gatewayRegions, (from, to) -> Optional.of(215_000L));
            next.ifPresent(state::setNetwork);
            commits += next.isPresent() ? 1 : 0;
        }
        return commits;
    }

    private static SurveyResponse response(int timeoutMillis, boolean measured) {
        RaftTiming timing = new RaftTiming(timeoutMillis, 200, 2);
        return SurveyResponse.newBuilder()
                .setTimingLimits(MeasuredTiming.limits(timing, timing))
                .setMeasuredTiming(measured)
                .build();
    }
}
