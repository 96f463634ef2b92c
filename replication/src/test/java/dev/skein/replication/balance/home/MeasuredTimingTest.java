package dev.skein.replication.balance.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.RegionRoundTrip;
import dev.skein.proto.replication.v1.TimingLimits;
import dev.skein.replication.RaftTiming;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeasuredTimingTest {

    private static final RaftTiming SET = new RaftTiming(500, 200, 2);
    private static final RaftTiming AUTO = SET.followingRoundTrips();
    private static final List<String> BOTH = List.of("us", "ap");

    @Test
    void theTimeoutCoversAHeartbeatARoundTripAndARetransmission() {
        assertEquals(500, timeoutAt(1));
        assertEquals(500, timeoutAt(31));
        assertEquals(600, timeoutAt(135));
        assertEquals(700, timeoutAt(215));
    }

    @Test
    void overLongDistancesItIsThreeRoundTripsUpToALimit() {
        assertEquals(1_800, timeoutAt(600));
        assertEquals(5_000, timeoutAt(10_000));
    }

    @Test
    void onlyTheRegionsOfTheVotersCount() {
        assertEquals(SET, MeasuredTiming.of(AUTO, true, List.of("us", "eu"), network(600)));
        assertEquals(SET, MeasuredTiming.of(AUTO, false, List.of("us"), network(600)));
    }

    @Test
    void theDefaultAppliesUntilSomethingIsMeasured() {
        assertEquals(SET, MeasuredTiming.of(AUTO, true, BOTH, NetworkState.getDefaultInstance()));
    }

    @Test
    void aTimingThatIsSetNeverChanges() {
        NetworkState network = limitedBy(new RaftTiming(2_000, 200, 20));

        assertSame(SET, MeasuredTiming.of(SET, true, BOTH, network));
        assertSame(SET, MeasuredTiming.atStart(SET, true, network));
    }

    @Test
    void waitsAsLongAsTheMemberWithTheLongestTimeout() {
        NetworkState network = limitedBy(new RaftTiming(2_000, 200, 2));

        assertEquals(2_000, MeasuredTiming.of(AUTO, true, BOTH, network).electionTimeoutMillis());
        assertEquals(500, MeasuredTiming.of(AUTO, false, List.of("us"), network).electionTimeoutMillis());
        assertEquals(250, MeasuredTiming.atStart(AUTO, true, network).heartbeatMillis());
    }

    @Test
    void sendsHeartbeatsAsOftenAsTheMemberWithTheShortestInterval() {
        NetworkState network = limitedBy(new RaftTiming(200, 50, 2));

        assertEquals(100, MeasuredTiming.atStart(AUTO, true, network).heartbeatMillis());
        assertEquals(700, MeasuredTiming.of(AUTO, true, BOTH, network).electionTimeoutMillis());
    }

    private static int timeoutAt(int roundTripMillis) {
        return MeasuredTiming.of(AUTO, true, BOTH, network(roundTripMillis)).electionTimeoutMillis();
    }

    private static NetworkState limitedBy(RaftTiming regionTiming) {
        TimingLimits limits = MeasuredTiming.mostCautious(
                MeasuredTiming.limits(AUTO, AUTO), MeasuredTiming.limits(SET, regionTiming));
        return network(215).toBuilder().setTimingLimits(limits).build();
    }

    private static NetworkState network(int millis) {
        return NetworkState.newBuilder()
                .addRoundTrips(RegionRoundTrip.newBuilder()
                        .setFirst("ap")
                        .setSecond("us")
                        .setMillis(millis))
                .build();
    }
}
