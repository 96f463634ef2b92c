package dev.skein.server.cluster.health;

import static dev.skein.server.cluster.health.LeaderWait.State.ELECTING;
import static dev.skein.server.cluster.health.LeaderWait.State.LED;
import static dev.skein.server.cluster.health.LeaderWait.State.MOSTLY_LED;
import static dev.skein.server.cluster.health.LeaderWait.State.NO_QUORUM;
import static dev.skein.server.cluster.health.LeaderWait.State.NO_REPLICAS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderWaitTest {

    private final LeaderWait wait = new LeaderWait(0);

    @Test
    void endsAsSoonAsEveryReplicaHasALeader() {
        assertFalse(isOver(ELECTING, 0));
        assertFalse(isOver(ELECTING, 5_000));
        assertTrue(isOver(LED, 5_001));
    }

    @Test
    void endsSoonAfterMostReplicasHaveALeader() {
        assertFalse(isOver(ELECTING, 0));
        assertFalse(isOver(MOSTLY_LED, 1_000));
        assertTrue(isOver(MOSTLY_LED, 1_500));
    }

    @Test
    void replicasThatAreStillOpeningCountAsWithoutALeader() {
        assertEquals(ELECTING, LeaderWait.stateOf(8, 0, 0, true));
        assertEquals(ELECTING, LeaderWait.stateOf(8, 1, 1, true));
        assertEquals(MOSTLY_LED, LeaderWait.stateOf(8, 5, 5, true));
        assertEquals(NO_REPLICAS, LeaderWait.stateOf(0, 0, 0, true));
    }

    @Test
    void endsSoonWithoutReplicas() {
        assertFalse(isOver(NO_REPLICAS, 499));
        assertTrue(isOver(NO_REPLICAS, 500));
    }

    @Test
    void endsEarlyOnlyIfTheQuorumStaysAway() {
        assertFalse(isOver(NO_QUORUM, 0));
        assertFalse(isOver(ELECTING, 1_900));
        assertFalse(isOver(NO_QUORUM, 2_500));
        assertFalse(isOver(NO_QUORUM, 4_499));
        assertTrue(isOver(NO_QUORUM, 4_500));
    }

    @Test
    void endsAtTheTimeoutHoweverOftenTheStateChanges() {
        for (int millis = 0; millis < 8_000; millis += 500) {
            assertFalse(isOver(millis % 1_000 == 0 ? ELECTING : NO_QUORUM, millis));
        }
        assertTrue(isOver(ELECTING, 8_000));
    }

    private boolean isOver(LeaderWait.State state, long millis) {
        return wait.isOver(state, TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
