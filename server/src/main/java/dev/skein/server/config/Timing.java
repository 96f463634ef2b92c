package dev.skein.server.config;

import java.time.Duration;

/**
 * How patient Raft is, chosen by the distance between voters. The same on every node: groups with different election timeouts
 * disturb each other.
 *
 * @param zone for shards whose voters share a region
 * @param region for shards whose voters are in several regions, and the control group
 * @param heartbeatDivisor heartbeats are sent every election timeout divided by this
 * @param measured whether timeouts follow measured round trips; the other values are then those for a LAN
 */
public record Timing(Election zone, Election region, int heartbeatDivisor, boolean measured) {

    /**
     * When a follower stops trusting its leader.
     *
     * @param timeout silence after which it stands for election
     * @param spread random addition of up to this much, so that candidates don't collide
     */
    public record Election(Duration timeout, Duration spread) {}

    /** Named settings for usual distances. */
    enum Preset {
        /** All regions within a millisecond or two. */
        LAN(500, 200, 2),
        /** Regions of one continent: 13 to 31 ms round trip. */
        CLOSE(500, 200, 2),
        /** Both coasts and Europe: 65 to 135 ms. */
        ATLANTIC(650, 250, 3),
        /** America, Europe and Asia: 75 to 215 ms. The timeout is a heartbeat, 215 ms and a pause; the spread parts voters of one region. */
        GLOBAL(650, 200, 3),
        /** Follows the measured round trips. It has the values of the former default, so that hashes stay the same. */
        AUTO(500, 200, 2);

        final Timing timing;

        Preset(int regionMillis, int regionSpreadMillis, int heartbeatDivisor) {
            this.timing = new Timing(
                    election(500, 150),
                    election(regionMillis, regionSpreadMillis),
                    heartbeatDivisor,
                    name().equals("AUTO"));
        }
    }

    /** Time between heartbeats of groups over several regions. */
    public Duration regionHeartbeat() {
        return region.timeout().dividedBy(heartbeatDivisor);
    }

    private static Election election(int timeoutMillis, int spreadMillis) {
        return new Election(Duration.ofMillis(timeoutMillis), Duration.ofMillis(spreadMillis));
    }
}
