package dev.skein.replication.balance.home;

import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.TimingLimits;
import dev.skein.replication.RaftTiming;
import java.util.Collection;

/**
 * Raft timing for nodes whose configuration does not set it. The election timeout follows the longest round trip
 * between a group's voters. It is never shorter than the node's default, nor than what another member has set.
 */
public final class MeasuredTiming {

    /** One retransmitted TCP segment must not cause an election. */
    private static final int RETRANSMISSION_MILLIS = 200;

    /** A pre-vote, a vote and the first heartbeat must fit into one timeout. */
    private static final int ROUND_TRIPS_PER_TIMEOUT = 3;

    private static final int STEP_MILLIS = 50;
    private static final int MEASURED_TIMEOUT_MILLIS_MAX = 5_000;

    /** The ranges that {@link RaftTiming} accepts. */
    private static final int TIMEOUT_MILLIS_MAX = 60_000;

    private static final int DIVISOR_MAX = 50;

    private MeasuredTiming() {}

    /**
     * The timing of one group on this node.
     *
     * @param configured returned as it is unless it {@link RaftTiming#followsRoundTrips()}
     * @param spansRegions whether the group's goal is to survive the loss of a region
     * @param voterRegions the regions of the group's voters
     */
    public static RaftTiming of(
            RaftTiming configured, boolean spansRegions, Collection<String> voterRegions, NetworkState network) {
        if (!configured.followsRoundTrips()) {
            return configured;
        }
        int roundTrip = RoundTrips.of(network).longestMillis(voterRegions);
        int needed = Math.max(
                configured.heartbeatMillis() + roundTrip + RETRANSMISSION_MILLIS, ROUND_TRIPS_PER_TIMEOUT * roundTrip);
        int measured = Math.min(divideUp(needed, STEP_MILLIS) * STEP_MILLIS, MEASURED_TIMEOUT_MILLIS_MAX);
        TimingLimits limits = network.getTimingLimits();
        int least =
                Math.min(spansRegions ? limits.getRegionTimeoutMs() : limits.getZoneTimeoutMs(), TIMEOUT_MILLIS_MAX);
        int timeout = Math.max(configured.electionTimeoutMillis(), Math.max(least, measured));
        // Candidates that start within a round trip of each other split the vote.
        int spread = Math.max(configured.electionSpreadMillis(), Math.min(roundTrip, MEASURED_TIMEOUT_MILLIS_MAX));
        return new RaftTiming(timeout, spread, configured.heartbeatDivisor());
    }

    /**
     * The timing that a replica starts with. It fixes the heartbeat interval and the shortest election timeout until the
     * replica stops, so it does not depend on round trips.
     */
    public static RaftTiming atStart(RaftTiming configured, boolean spansRegions, NetworkState network) {
        TimingLimits limits = network.getTimingLimits();
        int heartbeat = spansRegions ? limits.getRegionHeartbeatMs() : limits.getZoneHeartbeatMs();
        if (!configured.followsRoundTrips() || heartbeat <= 0 || heartbeat >= configured.heartbeatMillis()) {
            return configured;
        }
        int divisor = Math.min(divideUp(configured.electionTimeoutMillis(), heartbeat), DIVISOR_MAX);
        return new RaftTiming(configured.electionTimeoutMillis(), configured.electionSpreadMillis(), divisor);
    }

    /** What a node with this configuration demands of the others. */
    public static TimingLimits limits(RaftTiming zone, RaftTiming region) {
        return TimingLimits.newBuilder()
                .setZoneTimeoutMs(zone.electionTimeoutMillis())
                .setRegionTimeoutMs(region.electionTimeoutMillis())
                .setZoneHeartbeatMs(zone.heartbeatMillis())
                .setRegionHeartbeatMs(region.heartbeatMillis())
                .build();
    }

    /** The longer timeouts and the shorter heartbeat intervals of the two. Fields that are 0 are ignored. */
    public static TimingLimits mostCautious(TimingLimits one, TimingLimits other) {
        return TimingLimits.newBuilder()
                .setZoneTimeoutMs(Math.max(one.getZoneTimeoutMs(), other.getZoneTimeoutMs()))
                .setRegionTimeoutMs(Math.max(one.getRegionTimeoutMs(), other.getRegionTimeoutMs()))
                .setZoneHeartbeatMs(shorter(one.getZoneHeartbeatMs(), other.getZoneHeartbeatMs()))
                .setRegionHeartbeatMs(shorter(one.getRegionHeartbeatMs(), other.getRegionHeartbeatMs()))
                .build();
    }

    private static int shorter(int one, int other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }

    private static int divideUp(int dividend, int divisor) {
        return (dividend + divisor - 1) / divisor;
    }
}
