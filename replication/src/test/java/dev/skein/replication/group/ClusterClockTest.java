package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterClockTest {

    private static final long START = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final SteppedTime time = new SteppedTime(START);
    private final ClusterClock clock = new ClusterClock(time);

    @Test
    void ignoresAStepThatTheOtherNodesDoNotShare() {
        for (long step : new long[] {HOUR, -2 * HOUR, HOUR}) {
            othersReport(0, 0);
            time.jump(step);
            for (int i = 0; i < 200; i++) {
                time.pass(5_000);
                othersReport(0, 0);
                assertEquals(0, offset());
            }
        }
    }

    @Test
    void acceptsACorrectionAtOnceWhenTheOtherNodesHadTheRightTime() {
        time.jump(-HOUR);
        ClusterClock late = new ClusterClock(time);
        late.observe(new NodeId("eu"), START, time.nanoTime());
        assertEquals(START - HOUR, late.wallMillis());

        time.jump(HOUR);

        assertEquals(START, late.wallMillis());
        assertFalse(late.awaitsConfirmation());
    }

    @Test
    void acceptsASuspensionOfAllNodesOnceEachHasBeenAskedAgain() {
        othersReport(0, 0);
        time.pass(100);
        time.jump(8 * HOUR);
        assertTrue(clock.awaitsConfirmation());

        reports("eu", 8 * HOUR);
        assertTrue(clock.awaitsConfirmation());
        reports("ap", 8 * HOUR);

        assertFalse(clock.awaitsConfirmation());
        assertEquals(8 * HOUR, offset());
    }

    @Test
    void waitsForAnUnreachableNodeForABoundedTime() {
        othersReport(0, 0);
        time.pass(100);
        time.jump(HOUR);
        reports("eu", HOUR);

        time.passNanos(ClusterClock.CONFIRMATION_NANOS_MAX);
        assertFalse(clock.awaitsConfirmation());
        assertEquals(0, offset());

        time.passNanos(ClusterClock.READING_AGE_NANOS_MAX);
        reports("eu", HOUR);
        assertEquals(HOUR, offset());
    }

    @Test
    void aRemovedNodeDoesNotDelayAStep() {
        othersReport(0, 0);
        time.pass(100);
        time.jump(HOUR);
        reports("eu", HOUR);
        clock.retainOnly(List.of(new NodeId("eu")));
        assertEquals(HOUR, offset());
    }

    @Test
    void aMajorityOverrulesANodeThatIsNeverCorrected() {
        othersReport(0, 0);
        time.jump(HOUR);
        othersReport(HOUR, 0);
        for (int i = 0; i < 60; i++) {
            assertEquals(0, offset());
            time.pass(5_000);
            othersReport(HOUR, 0);
        }

        assertEquals(HOUR, offset());
    }

    @Test
    void followsItsOwnStepsWithoutOtherNodes() {
        time.jump(HOUR);

        assertFalse(clock.awaitsConfirmation());
        assertEquals(HOUR, offset());
    }

    @Test
    void aStepDuringIsolationIsUndoneWhenOtherNodesAreReachableAgain() {
        othersReport(0, 0);
        time.pass(HOUR);
        time.jump(24 * HOUR);
        assertEquals(24 * HOUR, offset());

        reports("eu", 0);

        assertEquals(0, offset());
    }

    @Test
    void aClockThatWasBehindFromTheStartNeedsTwoNodesToMoveIt() {
        reports("eu", HOUR);
        assertEquals(0, offset());

        reports("ap", HOUR);
        assertEquals(HOUR, offset());
    }

    @Test
    void stepsOfOtherNodesDoNotMoveAConfirmedClock() {
        othersReport(0, 0);

        othersReport(HOUR, HOUR);
        assertEquals(0, offset());
        othersReport(-HOUR, -HOUR);
        assertEquals(0, offset());
    }

    @Test
    void aResponseDelayedByAPauseDoesNotHoldTheClockBack() {
        long requestNanos = time.nanoTime();
        time.pass(HOUR);

        clock.observe(new NodeId("eu"), START, requestNanos);

        assertEquals(0, offset());
    }

    @Test
    void aGatewayThatWasBehindFromTheStartFollowsOneNode() {
        ClusterClock gateway = ClusterClock.ofGateway(time);
        assertEquals(START, gateway.wallMillis());

        gateway.observe(new NodeId("eu"), START + HOUR, time.nanoTime());

        assertEquals(START + HOUR, gateway.wallMillis());
    }

    @Test
    void mayBeBehindWhileAMajorityIsAheadButNotBecauseOfOneWrongClock() {
        othersReport(0, 0);
        othersReport(HOUR, 0);
        assertFalse(clock.mayBeBehind());
        othersReport(0, 0);
        time.jump(-HOUR);
        assertFalse(clock.mayBeBehind());

        othersReport(HOUR, HOUR);

        assertTrue(clock.mayBeBehind());
    }

    @Test
    void mayBeBehindUntilTwoClocksAgree() {
        assertFalse(clock.mayBeBehind());
        reports("eu", HOUR);
        assertTrue(clock.mayBeBehind());

        reports("ap", HOUR);

        assertFalse(clock.mayBeBehind());
    }

    private void othersReport(long euOffset, long apOffset) {
        reports("eu", euOffset);
        reports("ap", apOffset);
        clock.wallMillis();
    }

    private void reports(String node, long offsetMillis) {
        clock.observe(new NodeId(node), unsteppedMillis() + offsetMillis, time.nanoTime());
    }

    private long offset() {
        return clock.wallMillis() - unsteppedMillis();
    }

    private long unsteppedMillis() {
        return START + time.nanoTime() / 1_000_000;
    }
}
