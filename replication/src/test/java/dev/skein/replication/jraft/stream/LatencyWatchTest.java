package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.replication.v1.NodeLatency;
import dev.skein.replication.disk.DiskFitness;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LatencyWatchTest {

    private int syncMillis;
    private final LatencyWatch watch = new LatencyWatch(
            new DiskFitness() {
                @Override
                public int syncMillis() {
                    return syncMillis;
                }
            },
            0);

    @Test
    void aSlowDiskCountsAfterTenSecondsAndSoDoesItsRecovery() {
        syncMillis = 300;
        pass(LatencyWatch.PERIODS_TO_CHANGE - 1, 75, other(0, 75));
        assertFalse(watch.isSlow());
        pass(1, 75, other(0, 75));
        assertTrue(watch.isSlow());

        syncMillis = 0;
        pass(LatencyWatch.PERIODS_TO_CHANGE - 1, 75, other(0, 75));
        assertTrue(watch.isSlow());
        pass(1, 75, other(0, 75));
        assertFalse(watch.isSlow());
    }

    @Test
    void linksThatHaveBecomeSlowCountForMinutes() {
        pass(5, 75, other(0, 75));
        pass(600, 600, other(0, 215));

        assertTrue(watch.isSlow());
    }

    @Test
    void aHomeThatWasAlwaysFarFromTheOthersIsNotSlow() {
        pass(60, 280, other(0, 10));

        assertFalse(watch.isSlow());
    }

    @Test
    void anOverloadOfAllNodesMovesNothing() {
        pass(5, 1, other(0, 1));
        syncMillis = 400;
        pass(60, 500, other(300, 400));

        assertFalse(watch.isSlow());
    }

    @Test
    void theNearestMajorityDecidesAndAnUnreachablePeerIsNoPartOfIt() {
        watch.sample(List.of(millis(1), OptionalLong.empty(), millis(215), millis(75)), List.of());
        assertEquals(75, watch.own().orElseThrow().getQuorumMillis());

        watch.sample(List.of(millis(1), OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty()), List.of());
        assertEquals(0, watch.own().orElseThrow().getQuorumMillis());
    }

    private void pass(int periods, int roundTripMillis, NodeLatency others) {
        for (int i = 0; i < periods; i++) {
            watch.sample(List.of(millis(roundTripMillis), millis(roundTripMillis)), List.of(others, others));
        }
    }

    private static OptionalLong millis(int millis) {
        return OptionalLong.of(millis * 1_000_000L);
    }

    private static NodeLatency other(int syncMillis, int quorumMillis) {
        return NodeLatency.newBuilder()
                .setSyncMillis(syncMillis)
                .setQuorumMillis(quorumMillis)
                .build();
    }
}
