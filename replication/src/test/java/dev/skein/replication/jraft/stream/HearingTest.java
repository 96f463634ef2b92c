package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class HearingTest {

    private final Hearing peer = new Hearing(0);
    private final Hearing third = new Hearing(0);

    @Test
    void aPeerThatSaysNothingOfAThirdNodeHearsIt() {
        assertFalse(peer.saysItHears("c", third, 0), "it hasn't said anything yet");
        peer.said(1, List.of());
        assertTrue(peer.saysItHears("c", third, 2));
        peer.said(3, List.of("c"));
        assertFalse(peer.saysItHears("c", third, 4));
    }

    @Test
    void ofANodeThatIsSilentHereThePeersWordCountsOnlyWhenItIsNewer() {
        third.heard(millis(1_000));
        peer.said(millis(2_100), List.of());
        assertTrue(peer.saysItHears("c", third, millis(2_100)), "not lost here yet");
        assertTrue(third.isLost(millis(2_300)));
        assertFalse(peer.saysItHears("c", third, millis(2_300)), "the peer may just not have noticed");
        peer.said(millis(2_300), List.of());
        assertTrue(peer.saysItHears("c", third, millis(2_300)));
    }

    @Test
    void whatIsUnheardIsSaidBeforeItIsLost() {
        third.heard(millis(1_000));
        assertFalse(third.isUnheard(millis(1_700)));
        assertTrue(third.isUnheard(millis(1_900)));
        assertFalse(third.isLost(millis(1_900)));
        assertTrue(third.isLost(millis(2_300)));
    }

    @Test
    void aPeerIsOnlyStalledWhileItsOwnConnectionWorksAndForALimitedTime() {
        FailureDetector inbound = new FailureDetector(0);
        assertFalse(peer.isOnlyStalled(inbound, millis(1_300)));

        inbound.reported(millis(1_200), true);
        assertTrue(peer.isOnlyStalled(inbound, millis(1_300)));
        assertFalse(peer.isOnlyStalled(inbound, millis(1_900)), "that connection is silent too");

        inbound.reported(millis(2_000), true);
        inbound.reported(millis(2_100), false);
        assertFalse(peer.isOnlyStalled(inbound, millis(2_100)), "it works in one direction");

        inbound.reported(millis(4_000), true);
        assertFalse(peer.isOnlyStalled(inbound, millis(4_100)));
    }

    @Test
    void aLateResponseDoesNotMakeAPeerReachable() {
        third.received(millis(1_000));
        third.said(millis(1_000), List.of());
        assertTrue(third.isUnheard(millis(1_000)));
        assertTrue(third.isLost(millis(1_300)));
        assertTrue(third.responsiveUntilNanos() > millis(1_300));
    }

    @Test
    void aLocalStallExcusesOnlyPeersThatWereReachable() {
        peer.heard(millis(900));
        peer.stalled(millis(1_000), millis(3_000));
        third.stalled(millis(1_000), millis(3_000));
        assertFalse(peer.isUnheard(millis(3_000)));
        assertTrue(third.isLost(millis(3_000)));
    }

    private static long millis(long millis) {
        return millis * 1_000_000;
    }
}
