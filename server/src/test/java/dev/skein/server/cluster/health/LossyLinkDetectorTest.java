package dev.skein.server.cluster.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LossyLinkDetectorTest {
    private boolean lagging = true;
    private long nowNanos;
    private final LossyLinkDetector detector = new LossyLinkDetector(() -> lagging);

    @Test
    void aLaggingNodeWhoseLinksStallInTurnIsDegradedUntilItHasCaughtUp() {
        assertTrue(after("", "b", "", "c", "", "b"));
        lagging = false;
        assertTrue(after("", "c", ""));
        assertFalse(after("b", ""));
    }

    @Test
    void aNodeThatStillLagsRecoversWithItsLinks() {
        assertTrue(after("", "b c", "", "b"));
        nowNanos += LossyLinkDetector.RECENT_NANOS;
        assertFalse(after(""));
    }

    @Test
    void onePeersBadLinkIsThatPeersFault() {
        assertFalse(after("", "b", "", "b", "", "b"));
    }

    @Test
    void catchingUpAfterAStartAndOneOutageIsNormal() {
        assertFalse(after("b c", "", "b c", "b c", ""));
    }

    @Test
    void stallsThatLeaveTheReplicasCurrentDoNoHarm() {
        lagging = false;
        assertFalse(after("", "b c", "", "b c"));
    }

    /** Takes the peers that do not respond, for each second. */
    private boolean after(String... seconds) {
        boolean degraded = false;
        for (String silent : seconds) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            List<String> nodes = List.of("a", "b", "c");
            degraded = detector.isDegraded(
                    new NodeIsolationWatch.View(
                            nodes,
                            List.of(),
                            nodes.stream().filter(silent::contains).toList()),
                    nowNanos);
        }
        return degraded;
    }
}
