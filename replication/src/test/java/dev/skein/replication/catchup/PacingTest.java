package dev.skein.replication.catchup;

import static dev.skein.replication.catchup.Candidate.Distance.OTHER_REGION;
import static dev.skein.replication.catchup.Candidate.Distance.SAME_REGION;
import static dev.skein.replication.catchup.Candidate.Distance.SAME_ZONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.core.testing.VirtualTime;
import dev.skein.replication.CatchUpRate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How fast, how much at a time, and from whom. */
class PacingTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long RTT = 215_000_000L;

    private final VirtualTime time = new VirtualTime();

    @Test
    void callersShareTheRate() {
        CatchUpRate rate = new CatchUpRate(1_000, time);

        assertEquals(SECOND, rate.reserve(1_000));
        assertEquals(3 * SECOND, rate.reserve(2_000));
    }

    @Test
    void aLongPauseAllowsOnlyAShortBurst() {
        CatchUpRate rate = new CatchUpRate(1_000, time);
        pass(3_600 * SECOND);

        assertEquals(0, rate.reserve(250));
        assertEquals(SECOND, rate.reserve(1_000));
    }

    @Test
    void slicesGrowToFillALongWideLink() {
        assertEquals(SliceBudget.BYTES_MAX, settledBudget(1_000_000_000));
    }

    @Test
    void slicesQueueLessThanARoundTripOnANarrowLink() {
        long bytesPerSecond = 5_000_000;
        long queuedNanos = Backfiller.THREADS * settledBudget(bytesPerSecond) * SECOND / bytesPerSecond;

        assertTrue(queuedNanos < RTT && queuedNanos > RTT / 4, queuedNanos + " ns");
    }

    @Test
    void sourcesAreOrderedByZoneRegionAndRoundTrip() {
        assertEquals(List.of("zone", "region", "near", "far"), ranked(new SourceOrder(time)));
    }

    @Test
    void aSourceThatFailedIsAskedLastForLongerEachTime() {
        SourceOrder order = new SourceOrder(time);
        order.failed(new NodeId("zone"));
        assertEquals(List.of("region", "near", "far", "zone"), ranked(order));
        pass(SourceOrder.BACKOFF.delay(0).toNanos());
        assertEquals("zone", ranked(order).get(0));

        order.failed(new NodeId("zone"));
        pass(SourceOrder.BACKOFF.delay(0).toNanos());
        assertEquals("region", ranked(order).get(0));
    }

    private static long settledBudget(long linkBytesPerSecond) {
        SliceBudget budget = new SliceBudget(CatchUpRate.BYTES_PER_SECOND_DEFAULT);
        for (int slice = 0; slice < 100; slice++) {
            long bytes = budget.bytes();
            budget.took(bytes, RTT + Backfiller.THREADS * bytes * SECOND / linkBytesPerSecond, RTT);
        }
        return budget.bytes();
    }

    private static List<String> ranked(SourceOrder order) {
        Map<String, Long> rtts = Map.of("far", 215L, "near", 70L, "region", 1L, "zone", 2L);
        List<Candidate> candidates = List.of(
                new Candidate(new NodeId("far"), OTHER_REGION),
                new Candidate(new NodeId("near"), OTHER_REGION),
                new Candidate(new NodeId("region"), SAME_REGION),
                new Candidate(new NodeId("zone"), SAME_ZONE));
        return order.of(candidates, node -> rtts.get(node.value())).stream()
                .map(NodeId::value)
                .toList();
    }

    private void pass(long nanos) {
        time.after(nanos, () -> {});
        time.step(Long.MAX_VALUE);
    }
}
