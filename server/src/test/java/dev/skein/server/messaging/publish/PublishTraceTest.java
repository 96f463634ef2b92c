package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.NodeId;
import dev.skein.replication.LeaderStages;
import dev.skein.replication.PublishOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishTraceTest {

    private static final long MILLI = 1_000_000;

    @Test
    void theStagesAddUpWhateverTheLeadersClockSays() {
        long there = -5_000 * MILLI;
        LeaderStages leader = new LeaderStages.Entry(
                        there + MILLI, there + 3 * MILLI, there + 6 * MILLI, there + 10 * MILLI)
                .ofSection(there);

        assertEquals(
                List.of("forwarded 20", "proposed 1", "synced 2", "committed 3", "applied 4", "answered 5"),
                stages(LeaderStages.of(leader.toList())));
    }

    @Test
    void aLeaderOfAnEarlierReleaseReportsNone() {
        assertEquals(List.of(), stages(LeaderStages.of(List.of())));
    }

    private static List<String> stages(LeaderStages leader) {
        PublishTrace trace = new PublishTrace(() -> 100 * MILLI);
        trace.responded(new NodeId("a"), 130 * MILLI);
        List<String> stages = new ArrayList<>();
        trace.forEachStage(
                new PublishOutcome.Accepted(List.of(), leader),
                135 * MILLI,
                (stage, nanos) -> stages.add(stage.label() + " " + nanos / MILLI));
        return stages;
    }
}
