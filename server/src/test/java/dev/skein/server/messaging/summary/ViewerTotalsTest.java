package dev.skein.server.messaging.summary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.node.v1.CountViewersRequest;
import dev.skein.proto.node.v1.CountViewersResponse;
import dev.skein.server.loopback.ManualLoop;
import org.junit.jupiter.api.Test;

class ViewerTotalsTest {
    private final ManualLoop clock = new ManualLoop();
    private final ViewerTotals totals = new ViewerTotals(clock);

    @Test
    void aReportReplacesTheNodesPreviousOne() {
        report(1, 10);
        report(2, 5);

        assertEquals(8, report(1, 3).getViewers(0));
    }

    @Test
    void aNewLeaderSaysThatItsCountIsPartialUntilEveryNodeHasHadItsTurn() {
        assertTrue(report(1, 10).getPartial());
        clock.advance(2 * ViewerCounts.INTERVAL_MILLIS);

        assertFalse(report(1, 10).getPartial());
    }

    @Test
    void theViewersOfADeadNodeExpire() {
        report(2, 5);
        for (int i = 0; i < 3; i++) {
            clock.advance(ViewerCounts.INTERVAL_MILLIS);
            assertEquals(15, report(1, 10).getViewers(0));
        }
        clock.advance(ViewerCounts.INTERVAL_MILLIS);

        assertEquals(10, report(1, 10).getViewers(0));
    }

    private CountViewersResponse report(long node, int viewers) {
        return totals.report(CountViewersRequest.newBuilder()
                .setShard("chat/0")
                .setReporter(node)
                .addChannels(42)
                .addViewers(viewers)
                .build());
    }
}
